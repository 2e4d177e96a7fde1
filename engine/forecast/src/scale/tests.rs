use super::*;

#[test]
fn minimum_value_selects_scale() {
    assert_eq!(Scale::for_values(&[3.0, 0.5]), Scale::Log);
    assert_eq!(Scale::for_values(&[3.0, 0.0]), Scale::Root);
    assert_eq!(Scale::for_values(&[3.0, -0.5]), Scale::Identity);
}

#[test]
fn transforms_round_trip() {
    assert_eq!(Scale::Root.apply(9.0), 3.0);
    assert_eq!(Scale::Root.invert(3.0), 9.0);
    assert_eq!(Scale::Log.apply(1.0), 0.0);
    assert!((Scale::Log.invert(2.0) - 7.389_056_098_930_65).abs() < 1e-12);
    assert_eq!(Scale::Identity.apply(-4.0), -4.0);
    assert_eq!(Scale::Identity.invert(-4.0), -4.0);
}

#[test]
fn out_of_domain_value_is_clamped() {
    assert_eq!(Scale::Root.apply(-4.0), 0.0);
    assert_eq!(Scale::Root.invert(-2.0), 0.0);
    assert_eq!(Scale::Log.apply(0.0), f64::MIN_POSITIVE.ln());
    assert!(Scale::Log.invert(1e9).is_finite());
}

#[test]
fn scale_represents_only_its_domain() {
    assert!(Scale::Log.can_represent(&[1.0, 1e-9]) && !Scale::Log.can_represent(&[1.0, 0.0]));
    assert!(Scale::Root.can_represent(&[0.0]) && !Scale::Root.can_represent(&[-1e-9]));
    assert!(Scale::Identity.can_represent(&[-1.0]));
}
