//! Connects Entra ID or Okta for responses in one step, without a `response.toml` of one's own.

use super::{ClusterClient, Error};
use notify::secret::Secret;
use pipeline::adapters::documents::RESPONSE_CONFIG;
use serde::{Deserialize, Serialize};
use std::time::Duration;
use toml::{Table, Value};
use utoipa::ToSchema;

/// The sample playbook that disables an account, and the category on which it acts.
pub const CONTAIN_ACCOUNT: &str =
    include_str!("../../../../content/playbooks/contain-account.json");
const PLAYBOOK: &str = "contain account";
const CATEGORY: &str = "identity";

/// The time for which the check of the new credentials is awaited.
const CHECK_WAIT: Duration = Duration::from_secs(10);

/// An identity service with credentials that may disable its users.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(tag = "type", rename_all = "lowercase", deny_unknown_fields)]
pub enum IdentityService {
    Entra {
        /// The tenant's ID or domain.
        tenant: String,
        /// The application's ID.
        client_id: String,
        /// The application's secret.
        #[schema(value_type = String)]
        client_secret: Secret,
        /// The address of Microsoft Graph in a national cloud.
        url: Option<String>,
        /// The address of Entra ID in a national cloud.
        login_url: Option<String>,
    },
    Okta {
        /// The organization's address.
        url: String,
        /// An API token.
        #[schema(value_type = String)]
        token: Secret,
    },
}

impl IdentityService {
    /// Returns the name of its integration.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Entra { .. } => "entra",
            Self::Okta { .. } => "okta",
        }
    }

    /// Adds the service to a `response.toml`, in place of an earlier one of its name.
    fn add_to(&self, config: &mut Table, protected: &[String]) -> Result<(), Error> {
        let name = self.name();
        let site = table(config, "site")?;
        let members = Value::from(vec![name]);
        let replaced = table(site, "categories")?.insert(CATEGORY.into(), members.clone());
        if replaced.is_some_and(|earlier| earlier != members) {
            let reason = "another identity service is connected; change that in response.toml";
            return Err(Error::Declined(reason.into()));
        }
        table(site, "actuators")?.insert(name.into(), Value::try_from(self).map_err(invalid)?);

        let accounts = table(site, "safety")?.entry("accounts").or_insert(Value::Array(Vec::new()));
        let accounts = accounts.as_array_mut().ok_or_else(|| invalid(()))?;
        for account in protected.iter().map(|account| Value::from(account.as_str())) {
            if !accounts.contains(&account) {
                accounts.push(account);
            }
        }
        Ok(())
    }
}

fn table<'a>(parent: &'a mut Table, key: &str) -> Result<&'a mut Table, Error> {
    parent.entry(key).or_insert(Table::new().into()).as_table_mut().ok_or_else(|| invalid(()))
}

/// Drops the cause, because it may quote a secret.
fn invalid<E>(_: E) -> Error {
    Error::Unexpected("the cluster's response.toml is invalid".into())
}

impl ClusterClient {
    /// Adds a service to the response configuration, and activates the playbook that disables its
    /// accounts, apart from the `protected` ones. Returns the problems that its check has found.
    ///
    /// Only a node can call this, because others may not read the current configuration.
    pub async fn connect_identity_service(
        &self,
        service: &IdentityService,
        protected: &[String],
    ) -> Result<Vec<String>, Error> {
        let current = self.documents().await?.remove(RESPONSE_CONFIG);
        let mut config = match &current {
            Some(view) => toml::from_slice(&self.document(view).await?).map_err(invalid)?,
            None => Table::new(),
        };
        service.add_to(&mut config, protected)?;
        let text = toml::to_string(&config).map_err(invalid)?;
        self.put_document(RESPONSE_CONFIG, current.map(|view| view.version), text.as_bytes())
            .await?;

        self.ensure_active_playbook(PLAYBOOK, CONTAIN_ACCOUNT).await?;

        self.wait_for_documents().await?;
        let reports = self.check_integrations(CHECK_WAIT).await?.into_values().flatten();
        let mut problems: Vec<String> = reports
            .filter_map(|mut report| report.problems.remove(service.name()))
            .flatten()
            .collect();
        problems.sort();
        problems.dedup();
        Ok(problems)
    }
}
