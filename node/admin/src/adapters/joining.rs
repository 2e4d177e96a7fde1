//! The host side of joining a cluster with a token: sockets, files, clock and randomness.

use crate::adapters::cluster_files::{self, credentials, node_config};
use crate::config::{self, NodeConfig, Template};
use cluster::BoxFuture;
pub use cluster::fabric::joining::Token;
use cluster::fabric::joining::{self, Inviter, Secret, Settings, ask};
use cluster::fabric::{Credentials, Identity, Who, authority};
use cluster::tcp::{Door, Tcp};
use host::clock::now;
use host::files::{self, write};
use std::io::{self, Read as _};
use std::net::{IpAddr, Ipv4Addr, SocketAddr, ToSocketAddrs as _, UdpSocket};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

/// The name of a node's configuration file.
pub const CONFIG: &str = "node.toml";

/// Join attempts, since a response may be lost.
const TRIES: usize = 3;

/// A failure to invite a node or to join.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The exchange between the two sides failed.
    #[error(transparent)]
    Joining(#[from] joining::Error),
    /// The token has expired, according to this host's clock.
    #[error("the token expired {0} s ago; make a new one with `watchfire ca invite`. {1}")]
    Expired(u64, joining::Error),
    #[error(transparent)]
    Config(#[from] cluster_files::Error),
    #[error(transparent)]
    Files(#[from] files::Error),
    /// The directory is already in use.
    #[error(
        "{path} already exists: use another --folder, or run the node that it belongs to \
         (`watchfire node --config {CONFIG}` there)", path = .0.display()
    )]
    There(PathBuf),
    /// The response does not yield a valid node configuration.
    #[error("the answer is not a valid node configuration, and nothing was written: {0}")]
    Content(String),
    /// Binding a socket or reading randomness failed.
    #[error("{what}: {error}")]
    Host {
        /// The address or path involved.
        what: String,
        error: io::Error,
    },
}

fn host(what: &str) -> impl Fn(io::Error) -> Error {
    move |error| Error::Host { what: what.to_owned(), error }
}

/// The parameters of an invitation.
pub struct Invite {
    /// The trusted CA certificates in PEM, with the signing CA first.
    pub authorities: String,
    /// The signing CA's private key in PEM.
    pub authority_key: String,
    /// The new node's identity.
    pub identity: Identity,
    /// The lifetime of its certificate.
    pub life: Duration,
    /// The addresses of existing members.
    pub seeds: Vec<String>,
    /// Whether the new node becomes a voter.
    pub votes: bool,
    /// The name of the consensus timeout profile.
    pub profile: String,
    /// The address to listen on.
    pub listen: String,
    /// The address that the new node connects to, if it differs from `listen`.
    pub advertise: Option<String>,
    /// The lifetime of the token.
    pub within: Duration,
}

/// An invitation that is waiting for its node.
pub struct Open {
    /// The token to give to the new node.
    pub token: Token,
    inviter: Arc<Inviter>,
    door: Door,
}

impl Invite {
    /// Starts listening and creates the token.
    ///
    /// # Errors
    /// Fails if the settings are invalid or the address cannot be bound.
    pub fn open(self) -> BoxFuture<'static, Result<Open, Error>> {
        Box::pin(async move {
            let door = Door::bind(&self.listen).await.map_err(host(&self.listen))?;
            let bound = door.address().map_err(host(&self.listen))?;
            let seed = self.seeds.first().map_or("", String::as_str);
            let address = self.advertise.unwrap_or_else(|| reached_at(bound, seed));
            let (seeds, votes, profile) = (self.seeds, self.votes, self.profile);
            let settings = Settings { seeds, votes, profile };
            // Report settings that the new node could not use before issuing a token.
            checked(&template(&self.identity, &settings, &address, None)?)?;
            let invitation = joining::Invitation {
                authorities: self.authorities,
                authority_key: self.authority_key,
                identity: self.identity,
                life: self.life,
                settings,
            };
            let inviter = Arc::new(Inviter::new(invitation, secret()?, now())?);
            let token = inviter.token(&address, now() + self.within);
            Ok(Open { token, inviter, door })
        })
    }
}

impl Open {
    /// Serves requests until the node has stored its certificate.
    ///
    /// # Errors
    /// Returns [`Error::Joining`] after too many invalid tokens.
    pub fn until_used(self) -> BoxFuture<'static, Result<(), Error>> {
        Box::pin(async move { Ok(self.inviter.run(Box::new(self.door), now).await?) })
    }
}

/// Returns 128 bits of the host's entropy.
fn secret() -> Result<Secret, Error> {
    let (mut bytes, source) = ([0; 16], "/dev/urandom");
    let mut file = std::fs::File::open(source).map_err(host(source))?;
    file.read_exact(&mut bytes).map_err(host(source))?;
    Ok(Secret(bytes))
}

/// Returns the address to advertise: `bound`, or for a wildcard address, the local address on the
/// route to `other`. No packet is sent.
fn reached_at(bound: SocketAddr, other: &str) -> String {
    let mut reached = bound;
    if bound.ip().is_unspecified() {
        let on_the_way = || {
            let to = other.to_socket_addrs().ok()?.find(SocketAddr::is_ipv4)?;
            let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
            socket.connect(to).ok()?;
            Some(socket.local_addr().ok()?.ip())
        };
        reached.set_ip(on_the_way().unwrap_or(IpAddr::V4(Ipv4Addr::LOCALHOST)));
    }
    reached.to_string()
}

/// The location and addresses of a new node.
pub struct Join {
    /// The directory to create.
    pub folder: PathBuf,
    /// The parent of the node's data directory, relative to `dir`.
    pub data: PathBuf,
    pub listen: String,
    /// The address that peers connect to, if it differs from `listen`.
    pub advertise: Option<String>,
}

/// The result of a successful join.
#[derive(Debug)]
pub struct Joined {
    /// The path of the new configuration file.
    pub config: PathBuf,
    pub identity: Identity,
    /// The advertised address.
    pub address: String,
}

/// Redeems the token for a certificate and writes the new node's directory. The private key never
/// leaves this host.
///
/// # Errors
/// Fails if the token is rejected, the directory is in use or a file cannot be written. Errors
/// before the first write leave nothing behind.
pub fn join<'a>(token: &'a str, to: &'a Join) -> BoxFuture<'a, Result<Joined, Error>> {
    Box::pin(async move {
        let token: Token = token.parse()?;
        let file = to.folder.join(CONFIG);
        for path in [&file, &to.folder.join("ca.pem")] {
            if path.exists() {
                return Err(Error::There(path.clone()));
            }
        }
        // Validate before the token is consumed.
        for (field, address) in
            [("--listen", Some(&to.listen)), ("--advertise", to.advertise.as_ref())]
        {
            address.map_or(Ok(()), |a| config::address(field, a)).map_err(|e| content(&e))?;
        }
        let pair = authority::pair().map_err(joining::Error::from)?;
        let (welcome, let_in) = let_in(&token, &pair).await?;
        let shown = Credentials::of_pem(&welcome.authorities, &welcome.certificate, &pair.key)
            .map_err(|e| content(&e))?;
        let identity = shown.identity().clone();
        let mut template =
            template(&identity, &welcome.settings, &to.listen, advertised(to, &token.address))?;
        template.data = to.data.join(&template.name);
        checked(&template)?;
        let name = &template.name;
        let of = |extension: &str| to.folder.join(format!("{name}.{extension}"));
        if name == "ca" || of("key").exists() {
            return Err(Error::There(of("key")));
        }
        write(&of("key"), pair.key.as_bytes(), true)?;
        write(&of("pem"), welcome.certificate.as_bytes(), false)?;
        write(&to.folder.join("ca.pem"), welcome.authorities.as_bytes(), false)?;
        // Write the configuration last: it marks the directory as complete.
        write(&file, template.text().as_bytes(), false)?;
        credentials(&node_config(&file)?.tls)?;
        let_in.stored().await;
        let address = template.advertise.unwrap_or(template.listen);
        Ok(Joined { config: file, identity, address })
    })
}

fn content(e: &dyn std::fmt::Display) -> Error {
    Error::Content(e.to_string())
}

/// Builds the configuration of a new node.
fn template(
    identity: &Identity,
    settings: &Settings,
    listen: &str,
    advertise: Option<String>,
) -> Result<Template, Error> {
    let Who::Node { region, name } = &identity.who else {
        return Err(content(&format!("{identity} is no node")));
    };
    Ok(Template {
        cluster: identity.cluster.clone(),
        region: region.clone(),
        name: name.clone(),
        listen: listen.to_owned(),
        advertise,
        data: name.into(),
        seeds: settings.seeds.clone(),
        votes: settings.votes,
        profile: settings.profile.clone(),
        wan_ms: 0,
    })
}

/// Checks that the node will be able to parse the configuration.
fn checked(template: &Template) -> Result<(), Error> {
    NodeConfig::parse(&template.text()).map_err(|e| content(&e))?;
    Ok(())
}

/// Returns the address to advertise. A wildcard address cannot be advertised.
fn advertised(to: &Join, other: &str) -> Option<String> {
    let bound = to.listen.parse::<SocketAddr>().ok().filter(|a| a.ip().is_unspecified());
    to.advertise.clone().or_else(|| bound.map(|bound| reached_at(bound, other)))
}

async fn let_in(
    token: &Token,
    pair: &authority::Pair,
) -> Result<(joining::Welcome, joining::LetIn), Error> {
    let mut tries = 0;
    loop {
        tries += 1;
        let error = match ask(&Tcp, token, &pair.public_key).await {
            Ok(let_in) => return Ok(let_in),
            Err(error) => error,
        };
        // Retry network failures with the same key.
        let lost = matches!(error, joining::Error::Io(_) | joining::Error::Link(_));
        if lost && tries < TRIES {
            continue;
        }
        let since = now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        return Err(match since.as_secs().checked_sub(token.expires) {
            Some(late) if matches!(error, joining::Error::Unreachable { .. }) => {
                Error::Expired(late, error)
            }
            _ => error.into(),
        });
    }
}
