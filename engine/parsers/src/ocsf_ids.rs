//! The numbers of OCSF's enumerations, for reading and writing events.

/// The value of any enumeration that stands for none of the listed ones.
pub const OTHER: u64 = 99;

// The values of `class_uid`.
pub const DETECTION_FINDING: u64 = 2004;
pub const AUTHENTICATION: u64 = 3002;
pub const NETWORK_ACTIVITY: u64 = 4001;
pub const HTTP_ACTIVITY: u64 = 4002;
pub const DNS_ACTIVITY: u64 = 4003;
pub const NETWORK_FILE_ACTIVITY: u64 = 4010;

// The values of a fingerprint's `algorithm_id`.
pub const MD5: i64 = 1;
pub const SHA1: i64 = 2;
pub const SHA256: i64 = 3;

/// The values of `activity_id`, whose meaning depends on the class.
pub mod activity {
    // Network activity.
    pub const OPEN: u64 = 1;
    pub const CLOSE: u64 = 2;
    pub const RESET: u64 = 3;
    pub const FAIL: u64 = 4;
    pub const REFUSE: u64 = 5;
    pub const TRAFFIC: u64 = 6;

    pub const DNS_QUERY: u64 = 1;
    pub const CREATE_FINDING: u64 = 1;
}
