//! A simulated disk that tracks unsynced writes and can lose, tear or fail them.
//!
//! On a power cut, each 512-byte sector written since the last sync independently survives or is
//! lost, so writes can be lost, torn and reordered. A prefix of the length changes survives. All
//! choices derive from the seed. The disk honors sync unless configured to ignore it.

use crate::backend::BackendResult;
use domain::entropy::Rng;
use redb::StorageBackend;
use std::io::{Error, ErrorKind, Result};
use std::sync::{Arc, Mutex, MutexGuard};

pub use crate::limits::SECTOR;

/// The probabilities that an unsynced sector survives. They vary per power cut, so that losing all
/// and losing none both occur.
const SURVIVAL_RATES: [f64; 5] = [0.0, 0.1, 0.5, 0.9, 1.0];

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
    incarnation: u64,
    /// The number of writes, syncs and length changes until the power fails.
    cut_in: Option<u64>,
    is_off: bool,
    fail_sync: bool,
    full: bool,
    ignore_sync: bool,
    syncs: u64,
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
            incarnation: 0,
            cut_in: None,
            is_off: false,
            fail_sync: false,
            full: false,
            ignore_sync: false,
            syncs: 0,
        })))
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        domain::lock(&self.0)
    }

    /// Returns a redb backend that is valid until the next crash.
    pub fn backend(&self) -> SimBackend {
        SimBackend { disk: self.clone(), incarnation: self.lock().incarnation }
    }

    /// Fails the power after `operations` more writes, syncs and length changes. All later ones
    /// fail until [`SimDisk::power_cut`] restores it.
    pub fn cut_after(&self, operations: u64) {
        self.lock().cut_in = Some(operations);
    }

    /// Simulates a power cycle, which may lose each unsynced sector and invalidates all backends.
    pub fn power_cut(&self) {
        let disk = &mut *self.lock();
        let ops = std::mem::take(&mut disk.unsynced);
        disk.persist_partially(ops);
        disk.current.clone_from(&disk.durable);

        disk.incarnation += 1;
        disk.is_off = false;
        disk.cut_in = None;
        disk.fail_sync = false;
    }

    /// Simulates a process crash: existing backends become invalid, but the page cache survives.
    pub fn kill(&self) {
        let disk = &mut *self.lock();
        disk.incarnation += 1;
        disk.is_off = false;
        disk.cut_in = None;
    }

    /// Makes the next sync fail.
    ///
    /// As in real kernels, the dirty pages are then marked clean: reads still see them, some
    /// sectors never reach the disk, and a later sync does not write them.
    pub fn fail_next_sync(&self) {
        self.lock().fail_sync = true;
    }

    /// Sets whether the disk is full. Overwrites then fail too, as on copy-on-write file systems.
    pub fn set_full(&self, full: bool) {
        self.lock().full = full;
    }

    /// Makes syncs succeed without persisting anything, to verify that the tests detect it.
    pub fn ignore_sync(&self, ignore: bool) {
        self.lock().ignore_sync = ignore;
    }

    pub fn syncs(&self) -> u64 {
        self.lock().syncs
    }

    /// Returns whether the power is on, in which case a failure cannot be attributed to it.
    pub fn is_powered(&self) -> bool {
        !self.lock().is_off
    }

    /// Returns the BLAKE3 hash of the durable contents, which is equal for equal runs.
    pub fn digest(&self) -> [u8; 32] {
        *blake3::hash(&self.lock().durable).as_bytes()
    }

    /// Flips one stored bit, bypassing the file system.
    pub fn flip(&self, byte: u64, bit: u8) {
        let disk = &mut *self.lock();
        for image in [&mut disk.durable, &mut disk.current] {
            if let Some(stored) = image.get_mut(byte as usize) {
                *stored ^= 1 << (bit % 8);
            }
        }
    }

    /// Simulates bit rot by flipping one bit in each of `bytes` random non-zero bytes.
    pub fn rot(&self, bytes: usize) {
        let disk = &mut *self.lock();
        for _ in 0..bytes {
            // Take the first non-zero byte from a random position on, to skip unused space.
            let at = disk.rng.below(disk.current.len().max(1));
            let written = disk.current.iter().skip(at).position(|byte| *byte != 0);
            let bit = 1 << disk.rng.below(8);
            for image in [&mut disk.durable, &mut disk.current] {
                if let Some(byte) = written.and_then(|distance| image.get_mut(at + distance)) {
                    *byte ^= bit;
                }
            }
        }
    }

    /// Returns every offset at which `bytes` are stored.
    pub fn find(&self, bytes: &[u8]) -> Vec<u64> {
        let disk = self.lock();
        let windows = disk.current.windows(bytes.len()).enumerate();
        windows.filter(|(_, window)| *window == bytes).map(|(offset, _)| offset as u64).collect()
    }
}

impl Inner {
    /// Persists a random subset of `ops`, as after a power cut or a failed sync.
    fn persist_partially(&mut self, ops: Vec<Op>) {
        // A prefix of the length changes survives, as on a journaling file system.
        let lengths = ops.iter().filter(|op| matches!(op, Op::Length(_))).count();
        let mut surviving_lengths = self.rng.below(lengths + 1);
        let survival_rate = SURVIVAL_RATES[self.rng.below(SURVIVAL_RATES.len())];

        for op in ops {
            match op {
                Op::Length(len) if surviving_lengths > 0 => {
                    surviving_lengths -= 1;
                    self.durable.resize(len as usize, 0);
                }
                Op::Length(_) => {}
                Op::Write { at, data } => self.persist_sectors(at, &data, survival_rate),
            }
        }
    }

    /// Persists each sector of a write independently, with the probability `survival_rate`.
    fn persist_sectors(&mut self, mut offset: u64, mut data: &[u8], survival_rate: f64) {
        while !data.is_empty() {
            let left_in_sector = (SECTOR - offset % SECTOR) as usize;
            let (piece, rest) = data.split_at(left_in_sector.min(data.len()));
            if self.rng.chance(survival_rate) {
                put(&mut self.durable, offset, piece);
            }

            offset += piece.len() as u64;
            data = rest;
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

    fn check_space(&self) -> Result<()> {
        if self.full { Err(ErrorKind::StorageFull.into()) } else { Ok(()) }
    }

    /// Counts an operation, and fails if the power is off.
    fn step(&mut self) -> Result<()> {
        match self.cut_in {
            Some(0) => self.is_off = true,
            Some(remaining) => self.cut_in = Some(remaining - 1),
            None => {}
        }
        if self.is_off { Err(Error::other("simulated power failure")) } else { Ok(()) }
    }
}

/// Writes the part of `data` that fits. Sectors beyond a lost length change are lost too.
fn put(image: &mut [u8], at: u64, data: &[u8]) {
    let at = (at as usize).min(image.len());
    let length = data.len().min(image.len() - at);
    image[at..at + length].copy_from_slice(&data[..length]);
}

/// A redb backend for one incarnation of a [`SimDisk`].
#[derive(Debug)]
pub struct SimBackend {
    disk: SimDisk,
    incarnation: u64,
}

impl SimBackend {
    fn lock_if_current(&self) -> Result<MutexGuard<'_, Inner>> {
        let disk = self.disk.lock();
        if disk.incarnation == self.incarnation && !disk.is_off {
            Ok(disk)
        } else {
            Err(Error::other("simulated power failure"))
        }
    }
}

impl StorageBackend for SimBackend {
    fn len(&self) -> BackendResult<u64> {
        Ok(self.lock_if_current()?.current.len() as u64)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> BackendResult<()> {
        let disk = self.lock_if_current()?;
        let at = offset as usize;
        let bytes = disk.current.get(at..at + out.len());
        out.copy_from_slice(bytes.ok_or_else(|| Error::from(ErrorKind::UnexpectedEof))?);
        Ok(())
    }

    fn set_len(&self, len: u64) -> BackendResult<()> {
        let mut disk = self.lock_if_current()?;
        disk.check_space()?;
        disk.step()?;
        disk.current.resize(len as usize, 0);
        disk.unsynced.push(Op::Length(len));
        Ok(())
    }

    fn sync_data(&self) -> BackendResult<()> {
        let mut disk = self.lock_if_current()?;
        disk.step()?;
        disk.syncs += 1;

        if std::mem::take(&mut disk.fail_sync) {
            let ops = std::mem::take(&mut disk.unsynced);
            disk.persist_partially(ops);
            // The failed writes are never tried again. But the length is metadata, which any
            // successful sync must store, or the data of that sync could not be read.
            let length = disk.current.len() as u64;
            disk.unsynced.push(Op::Length(length));
            return Err(Error::other("sync failed").into());
        }
        if !disk.ignore_sync {
            disk.sync();
        }
        Ok(())
    }

    fn write(&self, offset: u64, data: &[u8]) -> BackendResult<()> {
        let mut disk = self.lock_if_current()?;
        disk.check_space()?;
        // The write during which the power fails may partially reach the disk.
        let powered = disk.step();

        let end = offset as usize + data.len();
        if disk.current.len() < end {
            disk.current.resize(end, 0);
            disk.unsynced.push(Op::Length(end as u64));
        }
        disk.current[offset as usize..end].copy_from_slice(data);
        disk.unsynced.push(Op::Write { at: offset, data: data.to_vec() });
        Ok(powered?)
    }
}
