//! Deactivates the access keys of IAM users.
//!
//! A key is treated as an account whose other names are those of its user, so the keys of a
//! protected user are protected too.

use super::AwsIam;
use crate::actions::identity::{Account, IdentityService, rest};
use crate::actions::replay::{Interrupt, Replay};
use crate::actions::{AccountState, IoReply};
use identity::PrincipalKind;
use serde_json::json;

#[derive(Clone)]
pub(super) struct AccessKeys {
    pub iam: AwsIam,
}

impl IdentityService for AccessKeys {
    const NOUN: &'static str = "access key";

    fn find(&self, replay: &mut Replay<'_>, id: &str) -> Result<Account, Interrupt> {
        let owner = self.owner(replay, id)?;
        let user = self.iam.read_principal(replay, PrincipalKind::User, &owner)?;
        let user = user.ok_or_else(|| not_found(id))?;

        let listing = self.iam.read(replay, "list-access-keys", &json!({ "UserName": owner }))?;
        let listing = listing.ok_or_else(|| not_found(id))?;
        let mut keys = listing["AccessKeyMetadata"].as_array().into_iter().flatten();
        let key = keys.find(|key| key["AccessKeyId"] == id).ok_or_else(|| not_found(id))?;
        let is_active = rest::required_text(key, "Status")? == "Active";

        Ok(Account {
            id: id.into(),
            name: id.into(),
            // The ARN includes the name, which alone could pass for a system account.
            aliases: vec![user.id, user.arn],
            mail_addresses: Vec::new(),
            state: if is_active { AccountState::Enabled } else { AccountState::Disabled },
        })
    }

    fn check_dispensable(&self, replay: &mut Replay<'_>, key: &Account) -> Result<(), Interrupt> {
        self.iam.check_not_caller(replay, &key.aliases)
    }

    fn set_state(
        &self,
        replay: &mut Replay<'_>,
        key: &Account,
        state: AccountState,
    ) -> Result<IoReply, Interrupt> {
        let status = match state {
            AccountState::Enabled => "Active",
            AccountState::Disabled => "Inactive",
        };
        let owner = self.owner(replay, &key.id)?;
        let params = json!({ "UserName": owner, "AccessKeyId": key.id, "Status": status });
        self.iam.change(replay, "update-access-key", &params)
    }
}

impl AccessKeys {
    /// Returns the name of a key's user.
    fn owner(&self, replay: &mut Replay<'_>, id: &str) -> Result<String, Interrupt> {
        let params = json!({ "AccessKeyId": id });
        let usage = self.iam.read(replay, "get-access-key-last-used", &params)?;
        Ok(rest::required_text(&usage.ok_or_else(|| not_found(id))?, "UserName")?)
    }
}

fn not_found(id: &str) -> String {
    format!("no IAM user in this AWS account has the access key {id:?}")
}
