//! The logs and checks of features that have tests in more than one tier.

pub mod api_calls;
pub mod approvals;
pub mod archive;
pub mod archive_queries;
pub mod context;
pub mod ddos;
pub mod digest;
pub mod evidence;
pub mod finding_forecast;
pub mod floods;
pub mod incident_pages;
pub mod incidents;
pub mod ingest;
pub mod invitations;
pub mod limits;
pub mod logons;
pub mod networks;
pub mod packets;
pub mod parsers;
pub mod reference;
pub mod search;
pub mod sign_ins;
pub mod usability;
pub mod windows;
