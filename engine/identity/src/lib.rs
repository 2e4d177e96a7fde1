//! One identity for each host and account, whichever way a log writes it.
//!
//! A host appears as `dc01`, `DC01.east.example` or, for a time, `10.1.0.10`. An account appears as
//! `ann`, `CORP\ann`, `ann@corp.example`, a SID, a UID or an ARN. Its *identity* is the one name,
//! in lower case, under which everything about it is compared: the short one, unless that has
//! *namesakes*, such as `dc01.west.example`. An ambiguous name stands only for itself.
//!
//! [`observe`] reads from an event which names belong together. Those observations are stored with
//! the findings, and a [`Directory`] is derived from them, so that a late namesake takes back a
//! join. The other functions parse single names.

mod actor;
mod arn;
mod directory;
mod names;
mod observation;

pub use actor::{Actor, field};
pub use arn::{PrincipalArn, PrincipalKind};
pub use directory::Directory;
pub use names::{
    is_personal_account, is_qualified_account, local_name, logon_name, may_be_same_host, short_name,
};
pub use observation::{observe, split_synonym, synonym};
