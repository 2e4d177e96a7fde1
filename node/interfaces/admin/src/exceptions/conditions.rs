//! Refuses the conditions of an exception that no event can meet.

use crate::{Error, FindingSource};
use cluster::replication::FindingQuery;
use detection::exceptions::parse_network;
use domain::Text;
use domain::context::Selector;
use domain::exception::{Exception, MODELS};
use host::clock::wall;
use pipeline::adapters::documents::LISTS;
use rulebook::RuleCatalog;
use search::findings::{Query, quote};
use std::collections::BTreeSet;

/// Like [`check_conditions`], and also checks the reason, the expiry and the size.
pub fn validate_exception(exception: Exception) -> Result<Exception, Error> {
    let exception = check_conditions(exception)?;
    exception.validate().map_err(|error| Error::Declined(error.to_string()))?;
    Ok(exception)
}

/// Checks the host, account, address and filter. Returns the exception as it is stored, whose
/// filter is in the canonical spelling.
pub fn check_conditions(mut exception: Exception) -> Result<Exception, Error> {
    if let Some(filter) = &exception.filter {
        let canonical = search::canonical_filter(filter)
            .map_err(|error| Error::Declined(format!("invalid filter: {error}")))?;
        exception.filter = Some(canonical.into());
    }

    let Exception { host, account, address, .. } = &exception;
    host.as_deref().map_or(Ok(()), check_host)?;
    account.as_deref().map_or(Ok(()), check_account)?;
    address.as_deref().map_or(Ok(()), check_address)?;
    Ok(exception)
}

/// Checks a condition on context, such as `zone=lab`.
fn check_selector(text: &str) -> Result<(), Error> {
    Selector::check(text).map_err(|error| Error::Declined(error.to_string()))
}

fn check_host(host: &str) -> Result<(), Error> {
    let is_numeric = host.chars().all(|c| c.is_ascii_digit() || ".-:".contains(c));
    let is_address = (is_numeric && host.contains('.')) || host.contains("::");
    if is_address || host.contains(['=', '/']) {
        return check_address(host);
    }
    check_name("host", host)
}

fn check_account(account: &str) -> Result<(), Error> {
    // The name of an account can have an `=`.
    match Selector::parse(account) {
        Some(_) => check_selector(account),
        None => check_name("account", account),
    }
}

fn check_address(text: &str) -> Result<(), Error> {
    if text.contains('=') {
        return check_selector(text);
    }
    if parse_network(text).is_some() {
        return Ok(());
    }

    Err(Error::Declined(if text.contains('/') {
        format!("invalid network {text}: use the form 10.1.0.0/16")
    } else {
        format!("invalid address {text}: give one address, or a network such as 10.1.0.0/16")
    }))
}

/// Checks a name, which is compared as a whole.
fn check_name(field: &str, name: &str) -> Result<(), Error> {
    // A distinguished name has commas.
    let is_list = name.contains(',') && !name.contains('=');
    if name.is_empty() || name.trim() != name || is_list || name.contains('*') {
        return Err(Error::Declined(format!(
            "invalid {field} {name:?}: give one exact name, or use a filter such as \
             `{field} IN (web*, db1)`"
        )));
    }
    Ok(())
}

impl FindingSource {
    /// Refuses a name that is not that of a rule in `catalog`, of an indicator list, or of a rule
    /// in any finding. Only its findings tell of a rule that one node or one run has loaded.
    pub async fn check_rules(
        &self,
        names: &BTreeSet<Text>,
        catalog: &RuleCatalog,
    ) -> Result<(), Error> {
        for name in names {
            let has_id = catalog.rules.iter().any(|rule| rule.id.eq_ignore_ascii_case(name));
            let is_listed = has_id || catalog.find(name).is_ok();
            if is_listed || name.eq_ignore_ascii_case(MODELS) || self.knows_rule(name).await? {
                continue;
            }
            return Err(Error::Declined(format!(
                "there is no rule {name:?}: give a title or an ID from `watchfire rules list`, \
                 the title of a rule in a finding, or `{MODELS}`"
            )));
        }
        Ok(())
    }

    async fn knows_rule(&self, name: &str) -> Result<bool, Error> {
        let Some(list) = name.strip_prefix(LISTS) else {
            return self.has_rule_title(name, |title| title.eq_ignore_ascii_case(name)).await;
        };

        if let Some(cluster) = self.cluster()
            && cluster.documents().await?.contains_key(&format!("{name}.jsonl"))
        {
            return Ok(true);
        }
        // The title of an indicator's hit ends with its list.
        let suffix = format!("({list})");
        self.has_rule_title(&suffix, |title| title.ends_with(&suffix)).await
    }

    /// Returns whether a finding has a rule whose title contains `part` and `is_wanted`.
    async fn has_rule_title(
        &self,
        part: &str,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Result<bool, Error> {
        let Ok(query) = Query::parse(&quote("rule", part), wall()) else { return Ok(false) };
        let all = FindingQuery { limit: u32::MAX, ..FindingQuery::default() };
        let found = self.search(all, &query).await?.records;
        Ok(found.iter().any(|record| record.rules.iter().any(|title| is_wanted(title.as_str()))))
    }
}
