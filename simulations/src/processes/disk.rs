//! A node's data directory: either a plain directory, or an ext4 file system on a loop device,
//! which supports simulated power cuts.

use super::namespace::Namespace;
use super::{Error, sys};
use domain::entropy::mix64;
use rustix::fs::{FallocateFlags, fallocate};
use rustix::io::Errno;
use rustix::mount::{UnmountFlags, unmount};
use std::fs::{DirEntry, File};
use std::io;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

/// Disk size in bytes. The image is a sparse file.
const SIZE: u64 = 512 << 20;

/// The smallest allocation.
const BLOCK: u64 = 4 << 10;

const FILL_FILE: &str = "fill";

/// Number of bits flipped in a file. Much of a file is free space, where a flip goes unnoticed.
const CORRUPT_BITS: usize = 64;

/// Number of attempts to unmount a directory that an exiting process may still hold.
const MAX_UNMOUNT_ATTEMPTS: u32 = 50;

pub struct Disk {
    /// The data directory, which is also the mount point.
    pub dir: PathBuf,
    /// The backing image, if the disk has its own file system.
    image: Option<PathBuf>,
    namespace: Arc<Namespace>,
}

impl Disk {
    /// Creates a node's disk. With `own_fs`, it gets a file system that is visible only in
    /// `namespace`.
    pub fn create(namespace: &Arc<Namespace>, dir: PathBuf, own_fs: bool) -> Result<Self, Error> {
        std::fs::create_dir_all(&dir).map_err(|error| Error::host("create a directory", error))?;
        let image = own_fs.then(|| dir.with_extension("img"));
        let disk = Self { dir, image, namespace: Arc::clone(namespace) };
        disk.format()?;
        Ok(disk)
    }

    fn format(&self) -> Result<(), Error> {
        let Some(image) = &self.image else { return Ok(()) };
        let made = File::create(image).and_then(|file| file.set_len(SIZE));
        made.map_err(|error| Error::host("create a disk image", error))?;

        let mut command = Command::new("mkfs.ext4");
        // Skip zeroing the inode tables and discarding blocks.
        command.args(["-q", "-F", "-E", "lazy_itable_init=1,nodiscard"]).arg(image);
        run(&mut command).map_err(|error| Error::host("run mkfs.ext4", error))?;
        self.mount()
    }

    fn mount(&self) -> Result<(), Error> {
        let Some(image) = self.image.clone() else { return Ok(()) };
        let dir = self.dir.clone();
        let mount = move || run(Command::new("mount").args(["-o", "loop"]).arg(image).arg(dir));
        self.namespace.try_run("mount a loop device", mount)
    }

    fn unmount(&self) -> Result<(), Error> {
        let dir = self.dir.clone();
        self.namespace.try_run("unmount a disk", move || {
            for _ in 1..MAX_UNMOUNT_ATTEMPTS {
                if unmount(&dir, UnmountFlags::empty()).is_ok() {
                    return Ok(());
                }
                std::thread::sleep(Duration::from_millis(20));
            }
            Ok(unmount(&dir, UnmountFlags::empty())?)
        })
    }

    /// Shuts the file system down. Unsynced data is lost, and all further writes fail.
    pub fn fail(&self) -> Result<(), Error> {
        let dir = self.dir.clone();
        let cut = move || File::open(dir).and_then(sys::shut_down);
        self.namespace.try_run("shut down a file system", cut)
    }

    /// Remounts the disk after [`Disk::fail`]. No process may be using it.
    pub fn remount(&self) -> Result<(), Error> {
        self.unmount()?;
        self.mount()
    }

    /// Allocates all free space. Existing files keep their blocks.
    pub fn fill(&self) -> Result<(), Error> {
        let file = self.dir.join(FILL_FILE);
        let fill = move || {
            let file = File::create(file)?;
            let mut offset = 0;
            let mut len = SIZE;
            // The free space cannot be allocated in one call, because the extent tree takes some of
            // it.
            while len >= BLOCK {
                match fallocate(&file, FallocateFlags::empty(), offset, len) {
                    Ok(()) => offset += len,
                    Err(Errno::NOSPC) => len /= 2,
                    Err(error) => return Err(error.into()),
                }
            }
            file.sync_all()
        };
        self.namespace.try_run("fill a disk", fill)
    }

    /// Frees the space taken by [`Disk::fill`].
    pub fn free_space(&self) -> Result<(), Error> {
        let file = self.dir.join(FILL_FILE);
        self.namespace.try_run("free disk space", move || {
            match std::fs::remove_file(file) {
                // The disk may have been replaced in the meantime.
                Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
                done => done,
            }
        })
    }

    /// Flips bits in one data file, at positions derived from `seed`. No process may be using the
    /// disk.
    pub fn rot(&self, seed: u64) -> Result<(), Error> {
        let dir = self.dir.clone();
        let rot = move || {
            let files = std::fs::read_dir(dir)?.collect::<io::Result<Vec<_>>>()?;
            let mut files: Vec<PathBuf> = files.iter().map(DirEntry::path).collect();
            let extensions = ["redb", "journal", "json"].map(Some);
            files.retain(|path| {
                extensions.contains(&path.extension().and_then(|name| name.to_str()))
            });
            files.sort();
            let path = files.get(seed as usize % files.len().max(1));
            let path = path.ok_or_else(|| io::Error::other("the node has no data files"))?;

            let mut bytes = std::fs::read(path)?;
            let mut drawn = seed;
            for _ in 0..CORRUPT_BITS.min(bytes.len()) {
                drawn = mix64(drawn);
                let at = (drawn >> 8) as usize % bytes.len();
                bytes[at] ^= 1 << (drawn % 8);
            }
            std::fs::write(path, bytes)
        };
        self.namespace.try_run("corrupt a disk", rot)
    }

    /// Erases the disk. No process may be using it.
    pub fn wipe(&self) -> Result<(), Error> {
        if self.image.is_some() {
            self.unmount()?;
            return self.format();
        }
        let empty =
            std::fs::remove_dir_all(&self.dir).and_then(|()| std::fs::create_dir(&self.dir));
        empty.map_err(|error| Error::host("empty the data directory", error))
    }
}

/// Runs a command to completion. On failure, the error contains its stderr.
pub fn run(command: &mut Command) -> io::Result<()> {
    let output = command.stdin(Stdio::null()).output()?;
    if output.status.success() {
        return Ok(());
    }
    let stderr = String::from_utf8_lossy(&output.stderr);
    Err(io::Error::other(stderr.trim().to_owned()))
}
