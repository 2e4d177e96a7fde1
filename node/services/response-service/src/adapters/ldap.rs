//! Performs the LDAP requests of actuators, each on a TLS connection of its own.

use host::address::EgressPolicy;
use host::tls::{TlsError, TlsOptions};
use ldap3::{
    Ldap, LdapConnAsync, LdapConnSettings, LdapError, Mod, ResultEntry, Scope, SearchEntry,
    SearchOptions, StdStream,
};
use response::actions::IoReply;
use response::actions::ldap::{LDAPS_PORT, LdapEntry, LdapOperation, LdapRequest};
use std::collections::HashSet;
use std::io;
use std::net::{IpAddr, SocketAddr, TcpStream};
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::timeout;

/// The time allowed for each stage: connecting, the handshake, signing in and the operation.
const STAGE_TIMEOUT: Duration = Duration::from_secs(10);

/// Searches are for one account, so a few results are enough to show that a name is ambiguous.
const MAX_ENTRIES: i32 = 10;

/// A failure before the operation was sent.
#[derive(Debug, thiserror::Error)]
enum Error {
    #[error("invalid directory URL: expected ldaps://HOST or ldaps://HOST:PORT")]
    Url,
    #[error(transparent)]
    Egress(#[from] host::address::EgressError),
    #[error(transparent)]
    Tls(#[from] TlsError),
    #[error("cannot connect to the directory: {0}")]
    Connect(#[from] io::Error),
    #[error("cannot connect to the directory: {0}")]
    Handshake(Box<LdapError>),
    #[error("cannot sign in to the directory; check `user` and `password`: {0}")]
    Bind(Box<LdapError>),
}

/// Performs a request and blocks until it ends.
pub(super) fn perform(request: &LdapRequest, tls: &TlsOptions, allowed: EgressPolicy) -> IoReply {
    connect(&request.url, allowed)
        .and_then(|stream| platform::task::block_on(exchange(stream, request, tls)))
        .unwrap_or_else(|error| IoReply::Unsent(error.to_string()))
}

/// Opens the socket here, so that the address that is checked is also the one that is used.
fn connect(url: &str, allowed: EgressPolicy) -> Result<TcpStream, Error> {
    let uri: ureq::http::Uri = url.parse().map_err(|_| Error::Url)?;
    let host = uri.host().ok_or(Error::Url)?.trim_matches(['[', ']']);
    let port = uri.port_u16().unwrap_or(LDAPS_PORT);

    let mut last_error = io::Error::from(io::ErrorKind::NotFound);
    for address in platform::net::resolve(host)? {
        match TcpStream::connect_timeout(&destination(address, port, allowed)?, STAGE_TIMEOUT) {
            Ok(stream) => return Ok(stream),
            Err(error) => last_error = error,
        }
    }
    Err(last_error.into())
}

/// Returns the socket address to connect to, if it is allowed.
fn destination(address: IpAddr, port: u16, allowed: EgressPolicy) -> Result<SocketAddr, Error> {
    allowed.check(address)?;
    Ok(SocketAddr::new(address, port))
}

async fn exchange(
    stream: TcpStream,
    request: &LdapRequest,
    tls: &TlsOptions,
) -> Result<IoReply, Error> {
    let settings = LdapConnSettings::new()
        .set_std_stream(StdStream::Tcp(stream))
        .set_config(Arc::new(tls.client_config()?))
        .set_conn_timeout(STAGE_TIMEOUT);
    let (connection, mut ldap) = LdapConnAsync::with_settings(settings, &request.url)
        .await
        .map_err(|error| Error::Handshake(error.into()))?;
    // Dropping the set closes the connection.
    let mut driver = JoinSet::new();
    driver.spawn(connection.drive());

    ldap.with_timeout(STAGE_TIMEOUT);
    let bound = ldap.simple_bind(&request.user, &request.password.0).await;
    let result = bound.map_err(|error| Error::Handshake(error.into()))?;
    result.success().map_err(|error| Error::Bind(error.into()))?;

    Ok(match timeout(STAGE_TIMEOUT, operate(&mut ldap, &request.operation)).await {
        Ok(Ok(entries)) => IoReply::Ldap(entries),
        // LDAP operations are atomic, so one that is refused has changed nothing.
        Ok(Err(LdapError::LdapResult { result })) => {
            IoReply::Unsent(format!("the directory refused the request: {result}"))
        }
        Ok(Err(error)) => IoReply::Lost(error.to_string()),
        Err(_) => IoReply::Lost(format!("the directory did not answer in {STAGE_TIMEOUT:?}")),
    })
}

#[expect(clippy::result_large_err, reason = "the error is ldap3's, and is returned only once")]
async fn operate(ldap: &mut Ldap, operation: &LdapOperation) -> Result<Vec<LdapEntry>, LdapError> {
    match operation {
        LdapOperation::Search { base, filter, attributes } => {
            ldap.with_search_options(SearchOptions::new().sizelimit(MAX_ENTRIES));
            let found = ldap.search(base, Scope::Subtree, filter, attributes.to_vec()).await?;
            let (entries, _) = found.success()?;
            Ok(entries.into_iter().map(decode_entry).collect())
        }
        LdapOperation::Replace { dn, attribute, value } => {
            let change = Mod::Replace(*attribute, HashSet::from([value.as_str()]));
            ldap.modify(dn, vec![change]).await?.success()?;
            Ok(Vec::new())
        }
    }
}

fn decode_entry(entry: ResultEntry) -> LdapEntry {
    let SearchEntry { dn, attrs, mut bin_attrs } = SearchEntry::construct(entry);
    // The library takes any value that is valid UTF-8 for text, even a binary identifier.
    for (name, values) in attrs {
        bin_attrs.insert(name, values.into_iter().map(String::into_bytes).collect());
    }

    let attributes = bin_attrs.into_iter().map(|(name, values)| (name.to_lowercase(), values));
    LdapEntry { dn, attributes: attributes.collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    use crate::adapters::action_executor::HOST_EGRESS;

    #[test]
    fn metadata_address_is_no_destination() {
        let check = |address: &str| destination(address.parse().unwrap(), LDAPS_PORT, HOST_EGRESS);
        for address in ["169.254.169.254", "fd00:ec2::254"] {
            assert!(matches!(check(address), Err(Error::Egress(_))), "{address}");
        }
        assert!(check("10.0.0.1").is_ok());
    }
}
