//! An allocator that takes small blocks from mimalloc and large ones from the system.

use mimalloc::MiMalloc;
use std::alloc::{GlobalAlloc, Layout, System};

/// The largest block that mimalloc serves. It covers a typical record, because threads contend for
/// the system allocator. Only glibc's is known to need less memory for larger blocks.
const MAX_SMALL_BYTES: usize = if cfg!(target_env = "gnu") { 2_048 } else { usize::MAX };

/// Selects the allocator of each block by its size.
pub struct SplitAllocator;

#[inline]
fn is_small(size: usize) -> bool {
    (..=MAX_SMALL_BYTES).contains(&size)
}

// SAFETY: The size of a block determines its allocator, and callers must pass the block's current
// layout to `dealloc` and `realloc`. Every block therefore returns to the allocator that it came
// from, with arguments that meet the same contract.
#[expect(unsafe_code, reason = "an allocator cannot be written without it")]
unsafe impl GlobalAlloc for SplitAllocator {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: See above.
        unsafe {
            if is_small(layout.size()) { MiMalloc.alloc(layout) } else { System.alloc(layout) }
        }
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: See above.
        unsafe {
            if is_small(layout.size()) {
                MiMalloc.alloc_zeroed(layout)
            } else {
                System.alloc_zeroed(layout)
            }
        }
    }

    #[inline]
    unsafe fn dealloc(&self, block: *mut u8, layout: Layout) {
        // SAFETY: See above.
        unsafe {
            if is_small(layout.size()) {
                MiMalloc.dealloc(block, layout)
            } else {
                System.dealloc(block, layout)
            }
        }
    }

    #[inline]
    unsafe fn realloc(&self, block: *mut u8, layout: Layout, new_size: usize) -> *mut u8 {
        // SAFETY: A block that changes its allocator is copied. The caller guarantees that
        // `new_size` forms a valid layout, the two blocks are distinct and hold the copied length,
        // and the old one stays valid if the allocation fails.
        unsafe {
            match (is_small(layout.size()), is_small(new_size)) {
                (true, true) => MiMalloc.realloc(block, layout, new_size),
                (false, false) => System.realloc(block, layout, new_size),
                _ => {
                    let moved =
                        self.alloc(Layout::from_size_align_unchecked(new_size, layout.align()));
                    if !moved.is_null() {
                        moved.copy_from_nonoverlapping(block, new_size.min(layout.size()));
                        self.dealloc(block, layout);
                    }
                    moved
                }
            }
        }
    }
}

/// The tests use the allocator through `Vec`, because it is the global one.
#[cfg(test)]
mod tests {
    const SIZES: [usize; 7] = [1, 16, 2_047, 2_048, 2_049, 5_000, 1 << 20];

    fn assert_survives_resizing<T: Clone + PartialEq>(item: impl Fn(usize) -> T) {
        let lengths = SIZES.map(|bytes| bytes.div_ceil(size_of::<T>()));
        for (old, new) in lengths.iter().flat_map(|old| lengths.map(|new| (*old, new))) {
            let mut block: Vec<T> = (0..old).map(&item).collect();
            block.truncate(new);
            block.reserve_exact(new - block.len());
            block.shrink_to(new);
            assert!(block.capacity() == new && block.as_ptr().is_aligned(), "{old} to {new}");
            assert!(block.into_iter().eq((0..old.min(new)).map(&item)), "{old} to {new}");
        }
    }

    #[test]
    fn contents_and_alignment_survive_moves_between_the_allocators() {
        #[derive(Clone, PartialEq)]
        #[repr(align(256))]
        struct Aligned(usize);
        assert_survives_resizing(|index| (index % 251) as u8);
        assert_survives_resizing(Aligned);
    }

    #[test]
    fn reused_blocks_are_zeroed_on_request() {
        for size in SIZES {
            drop(std::hint::black_box(vec![0xff_u8; size]));
            assert!(std::hint::black_box(vec![0_u8; size]).iter().all(|byte| *byte == 0));
        }
    }
}
