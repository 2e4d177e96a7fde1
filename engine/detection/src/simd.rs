//! Runtime dispatch to wider SIMD instructions than the compiler's baseline target has.

/// Calls `work`, compiled for AVX2 if the CPU has it. That applies only to inlined code, so mark
/// the closure and its hot callees `#[inline(always)]`.
///
/// No operations are fused or reordered, so the results are bit-identical on every CPU.
#[inline]
#[cfg_attr(target_arch = "x86_64", expect(unsafe_code, reason = "runtime AVX2 dispatch"))]
pub(crate) fn vectorized<R>(work: impl FnOnce() -> R) -> R {
    #[cfg(target_arch = "x86_64")]
    if is_x86_feature_detected!("avx2") && is_x86_feature_detected!("popcnt") {
        #[target_feature(enable = "avx2,popcnt")]
        fn with_avx2<R>(work: impl FnOnce() -> R) -> R {
            work()
        }
        // SAFETY: the function requires only the two features that were detected above.
        return unsafe { with_avx2(work) };
    }
    work()
}
