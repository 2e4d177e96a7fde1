//! A node's data directory: either a plain directory, or an ext4 file system on a loop device,
//! which supports simulated power cuts.

use super::space::Space;
use super::{Error, sys};
use rustix::fs::{FallocateFlags, fallocate};
use rustix::io::Errno;
use rustix::mount::{UnmountFlags, unmount};
use std::fs::{DirEntry, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::time::Duration;
use threat::entropy::mix64;

/// Disk size in bytes. The image is a sparse file.
const SIZE: u64 = 512 << 20;

/// The smallest allocation.
const BLOCK: u64 = 4 << 10;

/// Name of the file that fills the disk.
const FILL: &str = "fill";

/// Number of bits flipped in a file. Much of a file is free space, where a flip goes unnoticed.
const WRONG: usize = 64;

/// Number of attempts to unmount a directory that an exiting process may still hold.
const TRIES: u32 = 50;

/// A node's disk.
#[derive(Clone, Debug)]
pub struct Disk {
    /// The data directory, which is also the mount point.
    pub folder: PathBuf,
    /// The backing image, if the disk has its own file system.
    image: Option<PathBuf>,
}

impl Disk {
    /// Creates a node's disk. With `own_fs`, it gets a file system that is visible only in
    /// `namespace`.
    ///
    /// # Errors
    /// Returns [`Error::Host`] if it cannot be created or mounted.
    pub fn make(space: &Arc<Space>, folder: PathBuf, own: bool) -> Result<Self, Error> {
        std::fs::create_dir_all(&folder).map_err(|e| Error::host("a folder", e))?;
        let image = own.then(|| folder.with_extension("img"));
        let disk = Self { folder, image };
        disk.format(space)?;
        Ok(disk)
    }

    pub const fn has_power(&self) -> bool {
        self.image.is_some()
    }

    fn format(&self, space: &Arc<Space>) -> Result<(), Error> {
        let Some(image) = &self.image else { return Ok(()) };
        let made = File::create(image).and_then(|file| file.set_len(SIZE));
        made.map_err(|e| Error::host("the file of a disk", e))?;
        let mut command = Command::new("mkfs.ext4");
        // Skip zeroing the inode tables and discarding blocks.
        command.args(["-q", "-F", "-E", "lazy_itable_init=1,nodiscard"]).arg(image);
        run(&mut command).map_err(|e| Error::host("mkfs.ext4", e))?;
        self.mount(space)
    }

    fn mount(&self, space: &Arc<Space>) -> Result<(), Error> {
        let Some(image) = self.image.clone() else { return Ok(()) };
        let folder = self.folder.clone();
        let mount = move || run(Command::new("mount").args(["-o", "loop"]).arg(image).arg(folder));
        space.run(mount).get()?.map_err(|e| Error::host("mount -o loop", e))
    }

    /// Shuts the file system down. Unsynced data is lost, and all further writes fail.
    ///
    /// # Errors
    /// Returns [`Error::Host`] if the shutdown fails.
    pub fn fail(&self, space: &Arc<Space>) -> Result<(), Error> {
        let folder = self.folder.clone();
        let cut = move || File::open(folder).and_then(sys::shut_down);
        space.run(cut).get()?.map_err(|e| Error::host("the end of a file system", e))
    }

    /// Remounts the disk after [`Disk::fail`]. No process may be using it.
    ///
    /// # Errors
    /// Returns [`Error::Host`] if it cannot be remounted.
    pub fn come_back(&self, space: &Arc<Space>) -> Result<(), Error> {
        let folder = self.folder.clone();
        space.run(move || leave(&folder)).get()?.map_err(|e| Error::host("umount", e))?;
        self.mount(space)
    }

    /// Allocates all free space. Existing files keep their blocks.
    ///
    /// # Errors
    /// Returns [`Error::Host`] if the filler file cannot be written.
    pub fn fill(&self, space: &Arc<Space>) -> Result<(), Error> {
        let file = self.folder.join(FILL);
        let fill = move || {
            let file = File::create(file)?;
            let (mut at, mut more) = (0, SIZE);
            // The free space cannot be allocated in one call, because the extent tree takes some of
            // it.
            while more >= BLOCK {
                match fallocate(&file, FallocateFlags::empty(), at, more) {
                    Ok(()) => at += more,
                    Err(Errno::NOSPC) => more /= 2,
                    Err(error) => return Err(error.into()),
                }
            }
            file.sync_all()
        };
        space.run(fill).get()?.map_err(|e| Error::host("a file that fills a disk", e))
    }

    /// Frees the space taken by [`Disk::fill`].
    ///
    /// # Errors
    /// Returns [`Error::Host`] if the filler file cannot be removed.
    pub fn make_room(&self, space: &Arc<Space>) -> Result<(), Error> {
        let file = self.folder.join(FILL);
        let removed = space.run(move || match std::fs::remove_file(file) {
            // The disk may have been replaced in the meantime.
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            done => done,
        });
        removed.get()?.map_err(|e| Error::host("a file that fills a disk", e))
    }

    /// Flips bits in one data file, at positions derived from `seed`. No process may be using the
    /// disk.
    ///
    /// # Errors
    /// Returns [`Error::Host`] if there is no data file or it cannot be rewritten.
    pub fn rot(&self, space: &Arc<Space>, number: u64) -> Result<(), Error> {
        let folder = self.folder.clone();
        let rot = move || {
            let all = std::fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
            let mut all: Vec<PathBuf> = all.iter().map(DirEntry::path).collect();
            let kept = ["redb", "journal", "json"].map(Some);
            all.retain(|path| kept.contains(&path.extension().and_then(|e| e.to_str())));
            all.sort();
            let path = all.get(number as usize % all.len().max(1));
            let path = path.ok_or_else(|| io::Error::other("there is no file of a node"))?;
            let mut bytes = std::fs::read(path)?;
            let mut drawn = number;
            for _ in 0..WRONG.min(bytes.len()) {
                drawn = mix64(drawn);
                let at = (drawn >> 8) as usize % bytes.len();
                bytes[at] ^= 1 << (drawn % 8);
            }
            std::fs::write(path, bytes)
        };
        space.run(rot).get()?.map_err(|e| Error::host("wrong bits on a disk", e))
    }

    /// Erases the disk. No process may be using it.
    ///
    /// # Errors
    /// Returns [`Error::Host`] if it cannot be recreated.
    pub fn lose(&self, space: &Arc<Space>) -> Result<(), Error> {
        let folder = self.folder.clone();
        if self.has_power() {
            space.run(move || leave(&folder)).get()?.map_err(|e| Error::host("umount", e))?;
            return self.format(space);
        }
        let empty = std::fs::remove_dir_all(&folder).and_then(|()| std::fs::create_dir(&folder));
        empty.map_err(|e| Error::host("an empty folder", e))
    }
}

fn leave(folder: &Path) -> io::Result<()> {
    let mut last = Ok(());
    for _ in 0..TRIES {
        last = unmount(folder, UnmountFlags::empty()).map_err(io::Error::from);
        if last.is_ok() {
            break;
        }
        std::thread::sleep(Duration::from_millis(20));
    }
    last
}

/// Runs a command to completion. On failure, the error contains its stderr.
pub fn run(command: &mut Command) -> io::Result<()> {
    let output = command.stdin(Stdio::null()).output()?;
    if output.status.success() {
        return Ok(());
    }
    let said = String::from_utf8_lossy(&output.stderr);
    Err(io::Error::other(said.trim().to_owned()))
}
