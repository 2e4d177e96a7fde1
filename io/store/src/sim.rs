//! A simulated disk that tracks unsynced writes and can lose, tear or fail them.
//!
//! On a power cut, each 512-byte sector written since the last sync independently survives or is
//! lost, so writes can be lost, torn and reordered. A prefix of the length changes survives. All
//! choices derive from the seed. The disk honors sync unless configured to ignore it.

use redb::StorageBackend;
use std::io::{Error, ErrorKind, Result};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use threat::entropy::Rng;

pub use crate::limits::SECTOR;

#[derive(Debug)]
enum Op {
    Write { at: u64, data: Vec<u8> },
    Length(u64),
}

#[derive(Debug)]
struct Inner {
    rng: Rng,
    /// The contents that survive a power cut.
    durable: Vec<u8>,
    /// The contents that reads see, including unsynced writes.
    current: Vec<u8>,
    /// The operations since the last sync, in order.
    unsynced: Vec<Op>,
    /// Incremented on every crash, which invalidates existing backends.
    life: u64,
    /// The number of writes, syncs and length changes until the power fails.
    cut_in: Option<u64>,
    off: bool,
    fail_sync: bool,
    full: bool,
    ignore_sync: bool,
    syncs: u64,
    /// The total number of writes, syncs and length changes.
    changes: u64,
}

/// A simulated disk that outlives the stores on it.
#[derive(Clone, Debug)]
pub struct SimDisk(Arc<Mutex<Inner>>);

impl SimDisk {
    pub fn new(seed: u64) -> Self {
        Self(Arc::new(Mutex::new(Inner {
            rng: Rng::fork(seed, "disk"),
            durable: Vec::new(),
            current: Vec::new(),
            unsynced: Vec::new(),
            life: 0,
            cut_in: None,
            off: false,
            fail_sync: false,
            full: false,
            ignore_sync: false,
            syncs: 0,
            changes: 0,
        })))
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        // A test that panics while holding the lock has already failed.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns a redb backend that is valid until the next crash.
    pub fn backend(&self) -> SimBackend {
        SimBackend { disk: self.clone(), life: self.lock().life }
    }

    /// Fails the power after `operations` more writes, syncs and length changes. All later ones
    /// fail until [`SimDisk::power_cut`] restores it.
    pub fn cut_after(&self, operations: u64) {
        self.lock().cut_in = Some(operations);
    }

    /// Simulates a power cycle: each unsynced sector may be lost, and existing backends become
    /// invalid.
    pub fn power_cut(&self) {
        let disk = &mut *self.lock();
        let ops = std::mem::take(&mut disk.unsynced);
        disk.settle(ops);
        disk.current.clone_from(&disk.durable);
        disk.life += 1;
        (disk.off, disk.cut_in, disk.fail_sync) = (false, None, false);
    }

    /// Simulates a process crash: existing backends become invalid, but the page cache survives.
    pub fn kill(&self) {
        let disk = &mut *self.lock();
        disk.life += 1;
        (disk.off, disk.cut_in) = (false, None);
    }

    /// Makes the next sync fail.
    ///
    /// As in real kernels, the dirty pages are then marked clean: reads still see them, some
    /// sectors never reach the disk, and a later sync does not write them.
    pub fn fail_next_sync(&self) {
        self.lock().fail_sync = true;
    }

    /// Sets whether the disk is full. Overwrites then fail too, as on copy-on-write file systems.
    pub fn fill(&self, full: bool) {
        self.lock().full = full;
    }

    pub fn is_full(&self) -> bool {
        self.lock().full
    }

    /// Makes syncs succeed without persisting anything, to verify that the tests detect it.
    pub fn ignore_sync(&self, ignore: bool) {
        self.lock().ignore_sync = ignore;
    }

    /// Returns a copy of the disk as it would be after losing all unsynced writes.
    pub fn as_synced(&self) -> Self {
        let copy = Self::new(0);
        {
            let mut disk = copy.lock();
            disk.durable.clone_from(&self.lock().durable);
            disk.current = disk.durable.clone();
        }
        copy
    }

    /// Returns whether there are no unsynced writes.
    pub fn is_synced(&self) -> bool {
        self.lock().unsynced.is_empty()
    }

    /// Returns the total number of writes, syncs and length changes. While it is constant, so are
    /// the possible results of a power cut.
    pub fn changes(&self) -> u64 {
        self.lock().changes
    }

    pub fn syncs(&self) -> u64 {
        self.lock().syncs
    }

    /// Returns whether the power is on, in which case a failure cannot be attributed to it.
    pub fn powered(&self) -> bool {
        !self.lock().off
    }

    /// Returns the BLAKE3 hash of the durable contents, which is equal for equal runs.
    pub fn digest(&self) -> [u8; 32] {
        *blake3::hash(&self.lock().durable).as_bytes()
    }

    /// Flips one stored bit, bypassing the file system.
    pub fn flip(&self, byte: u64, bit: u8) {
        let disk = &mut *self.lock();
        for image in [&mut disk.durable, &mut disk.current] {
            if let Some(b) = image.get_mut(byte as usize) {
                *b ^= 1 << (bit % 8);
            }
        }
    }

    /// Simulates bit rot by flipping one bit in each of `bytes` random non-zero bytes.
    pub fn rot(&self, bytes: usize) {
        let disk = &mut *self.lock();
        for _ in 0..bytes {
            let at = disk.rng.below(disk.current.len().max(1));
            let written = disk.current.iter().skip(at).position(|byte| *byte != 0);
            let bit = 1 << disk.rng.below(8);
            for image in [&mut disk.durable, &mut disk.current] {
                if let Some(byte) = written.and_then(|n| image.get_mut(at + n)) {
                    *byte ^= bit;
                }
            }
        }
    }

    /// Returns every offset at which `bytes` are stored.
    pub fn find(&self, bytes: &[u8]) -> Vec<u64> {
        let disk = self.lock();
        let places = disk.current.windows(bytes.len()).enumerate();
        places.filter(|(_, w)| *w == bytes).map(|(i, _)| i as u64).collect()
    }
}

impl Inner {
    /// Persists a random subset of `ops`, as after a power cut or a failed sync.
    fn settle(&mut self, ops: Vec<Op>) {
        // A prefix of the length changes survives, as on a journaling file system.
        let lengths = ops.iter().filter(|op| matches!(op, Op::Length(_))).count();
        let mut kept = self.rng.below(lengths + 1);
        // Vary the survival rate per cut, so that losing all and losing none both occur.
        let keep = [0.0, 0.1, 0.5, 0.9, 1.0][self.rng.below(5)];
        for op in ops {
            match op {
                Op::Length(len) if kept > 0 => {
                    kept -= 1;
                    self.durable.resize(len as usize, 0);
                }
                Op::Length(_) => {}
                Op::Write { at, data } => {
                    let mut done = 0;
                    while done < data.len() {
                        let place = at + done as u64;
                        let n = ((SECTOR - place % SECTOR) as usize).min(data.len() - done);
                        if self.rng.chance(keep) {
                            put(&mut self.durable, place, &data[done..done + n]);
                        }
                        done += n;
                    }
                }
            }
        }
    }

    fn sync(&mut self) {
        for op in self.unsynced.drain(..) {
            match op {
                Op::Length(len) => self.durable.resize(len as usize, 0),
                Op::Write { at, data } => put(&mut self.durable, at, &data),
            }
        }
    }

    /// Fails if the disk is full.
    fn room(&self) -> Result<()> {
        if self.full { Err(ErrorKind::StorageFull.into()) } else { Ok(()) }
    }

    /// Counts an operation, and fails if the power is off.
    fn step(&mut self) -> Result<()> {
        self.changes += 1;
        match self.cut_in {
            Some(0) => self.off = true,
            Some(n) => self.cut_in = Some(n - 1),
            None => {}
        }
        if self.off { Err(Error::other("the power is off")) } else { Ok(()) }
    }
}

/// Writes the part of `data` that fits. Sectors beyond a lost length change are lost too.
fn put(image: &mut [u8], at: u64, data: &[u8]) {
    let at = (at as usize).min(image.len());
    let n = data.len().min(image.len() - at);
    image[at..at + n].copy_from_slice(&data[..n]);
}

/// A redb backend for one incarnation of a [`SimDisk`].
#[derive(Debug)]
pub struct SimBackend {
    disk: SimDisk,
    life: u64,
}

impl SimBackend {
    fn alive(&self) -> Result<MutexGuard<'_, Inner>> {
        let disk = self.disk.lock();
        if disk.life == self.life && !disk.off {
            Ok(disk)
        } else {
            Err(Error::other("the power is off"))
        }
    }
}

impl StorageBackend for SimBackend {
    fn len(&self) -> Result<u64> {
        Ok(self.alive()?.current.len() as u64)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> Result<()> {
        let disk = self.alive()?;
        let at = offset as usize;
        let bytes = disk.current.get(at..at + out.len());
        out.copy_from_slice(bytes.ok_or_else(|| Error::from(ErrorKind::UnexpectedEof))?);
        Ok(())
    }

    fn set_len(&self, len: u64) -> Result<()> {
        let mut disk = self.alive()?;
        disk.room()?;
        disk.step()?;
        disk.current.resize(len as usize, 0);
        disk.unsynced.push(Op::Length(len));
        Ok(())
    }

    fn sync_data(&self) -> Result<()> {
        let mut disk = self.alive()?;
        disk.step()?;
        disk.syncs += 1;
        if std::mem::take(&mut disk.fail_sync) {
            let ops = std::mem::take(&mut disk.unsynced);
            disk.settle(ops);
            return Err(Error::other("sync failed"));
        }
        if !disk.ignore_sync {
            disk.sync();
        }
        Ok(())
    }

    fn write(&self, offset: u64, data: &[u8]) -> Result<()> {
        let mut disk = self.alive()?;
        disk.room()?;
        // The write during which the power fails may partially reach the disk.
        let powered = disk.step();
        let end = offset as usize + data.len();
        if disk.current.len() < end {
            disk.current.resize(end, 0);
            disk.unsynced.push(Op::Length(end as u64));
        }
        disk.current[offset as usize..end].copy_from_slice(data);
        disk.unsynced.push(Op::Write { at: offset, data: data.to_vec() });
        powered
    }
}
