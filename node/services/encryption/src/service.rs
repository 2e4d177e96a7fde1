//! The actor that follows the cluster's vault flags, and the requests of operators.

use crate::local::{NodeVault, TenantFiles};
use actors::behavior::{Behavior, Context, Handled};
use actors::mailbox::Inbox;
use actors::service::Service;
use cluster::member::ControlLogReader;
use cluster::transport::{Caller, Permission, Resource};
use cluster::{BoxFuture, rpc};
use coordination::control_log::ControlLog;
use coordination::flags::{Flag, Flags};
use domain::lock;
use observability::{Metrics, Reporter, gauge};
use platform::task::spawn_blocking;
use serde::{Deserialize, Serialize};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use vault::Scope;

pub const SCOPE_FLAG: &str = "vault.scope";
pub const GENERATION_FLAG: Flag<u64> = Flag::from_static("vault.generation");

/// Long enough for a node whose master key comes from a command that calls a remote service.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

const INTERVAL: Duration = Duration::from_millis(500);
/// The pause after a failure, which may have run the key command.
const RETRY_INTERVAL: Duration = Duration::from_secs(10);
/// The ticks between checks for plain files that someone has copied into the directory.
const TICKS_PER_CHECK: u32 = 1_200;

#[derive(Serialize, Deserialize)]
pub enum VaultRequest {
    Status,
    /// Checks that the keys can be loaded.
    Prepare,
}

/// The state of one node's vault.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct VaultStatus {
    /// The scope of encryption for new writes.
    pub scope: Scope,
    /// The time of the last rotation in seconds since the Unix epoch, or 0.
    pub generation: u64,
    pub key_source: String,
    /// The IDs of the master keys that the node needs, the current one first.
    pub keys: Vec<String>,
    pub pending_files: usize,
    pub complete: bool,
    pub error: Option<String>,
}

impl rpc::JsonMessage for VaultRequest {}
impl rpc::JsonMessage for VaultStatus {}

/// Keeps a node's files sealed as the cluster requires.
pub struct VaultService {
    local: Arc<NodeVault>,
    log: ControlLogReader,
    error: Mutex<Option<String>>,
}

/// Returns the scope that the cluster's flags demand.
pub fn required_scope(flags: &impl Flags) -> Scope {
    let name = flags.flag_text(SCOPE_FLAG);
    let scope = [Scope::Secrets, Scope::All].into_iter().find(|scope| Some(scope.name()) == name);
    scope.unwrap_or_default()
}

/// Returns the scope and the generation that the cluster's flags demand.
fn target(log: &ControlLog) -> (Scope, u64) {
    (required_scope(log), GENERATION_FLAG.get(log).unwrap_or(0))
}

impl VaultService {
    pub fn new(local: Arc<NodeVault>, log: ControlLogReader) -> Arc<Self> {
        Arc::new(Self { local, log, error: Mutex::default() })
    }

    pub fn service(self: &Arc<Self>) -> Service {
        let this = Arc::clone(self);
        Service::actor("vault", &Inbox::new(), move |_| VaultActor(Arc::clone(&this)))
    }

    pub fn status(&self) -> VaultStatus {
        // A change stores the state before the policy. Reading them in the opposite order keeps a
        // new policy from appearing with the `is_complete` of the old one.
        let policy = self.local.vault.policy();
        let state = lock(&self.local.state).clone();
        let pending_files = self.local.pending.load(Ordering::Relaxed);
        VaultStatus {
            scope: policy.scope,
            generation: policy.generation,
            key_source: self.local.source.to_string(),
            complete: state.is_complete && pending_files == 0,
            keys: state.keys,
            pending_files,
            error: lock(&self.error).clone(),
        }
    }

    /// Returns the files of all tenants, or `None` while one is starting.
    fn tenants(&self, log: &ControlLog) -> Option<Vec<TenantFiles>> {
        let started = lock(&self.local.tenants);
        let named = log.tenants().all().keys().map(|name| started.get(&**name).cloned());
        named.chain([Some(self.local.default_tenant())]).collect()
    }

    /// Applies the flags to new writes. Then seals the existing files, if a periodic check is due
    /// or the previous pass was incomplete or failed.
    fn reconcile(&self, is_check_due: bool) -> Result<(), crate::Error> {
        self.local.serve_backup()?;
        let Some((scope, generation)) = self.log.read(target) else { return Ok(()) };
        self.local.apply(scope, generation)?;

        let status = self.status();
        let needs_pass = is_check_due || !status.complete || status.error.is_some();
        if needs_pass && let Some(tenants) = self.log.read(|log| self.tenants(log)).flatten() {
            self.local.migrate(&tenants)?;
        }
        Ok(())
    }
}

/// Counts modulo `TICKS_PER_CHECK`. At 0, the files are checked even if nothing has changed.
struct Tick(u32);

struct VaultActor(Arc<VaultService>);

impl Behavior for VaultActor {
    type Message = Tick;
    type Status = VaultStatus;

    fn start(&mut self, cx: &mut Context<Tick>) {
        cx.schedule(Duration::ZERO, Tick(0));
    }

    async fn handle(&mut self, Tick(count): Tick, cx: &mut Context<Tick>) -> Handled {
        let service = Arc::clone(&self.0);
        let result = spawn_blocking(move || service.reconcile(count == 0)).await?;
        let pause = if result.is_ok() { INTERVAL } else { RETRY_INTERVAL };
        *lock(&self.0.error) = result.err().map(|error| error.to_string());
        cx.schedule(pause, Tick((count + 1) % TICKS_PER_CHECK));
        Ok(())
    }

    fn status(&self) -> VaultStatus {
        self.0.status()
    }
}

impl Reporter for VaultService {
    fn warnings(&self) -> Vec<String> {
        let error = lock(&self.error).clone();
        Vec::from_iter(error.map(|error| format!("some data is not sealed as required: {error}")))
    }

    fn metrics(&self, out: &mut Metrics) {
        let help = "Files that the vault has yet to encrypt with the current key.";
        out.one(gauge("vault_pending_files", help), self.status().pending_files as f64);
    }
}

impl rpc::Service for VaultService {
    const NAME: &'static str = "vault";
    const TIME_LIMIT: Option<Duration> = Some(REQUEST_TIMEOUT);
    type Request = VaultRequest;
    type Response = VaultStatus;

    fn permission(request: &VaultRequest) -> Permission {
        match request {
            VaultRequest::Status => Permission::Read,
            VaultRequest::Prepare => Permission::Write(Resource::Keys),
        }
    }

    fn audit(_: &Self::Request) -> Option<String> {
        None
    }

    fn handle(
        self: Arc<Self>,
        caller: &Caller,
        request: VaultRequest,
    ) -> BoxFuture<'_, Result<VaultStatus, rpc::Error>> {
        Box::pin(async move {
            if matches!(request, VaultRequest::Prepare) {
                if caller.tenant.is_some() {
                    return Err(rpc::Error::rejected("only the provider can manage master keys"));
                }
                let local = Arc::clone(&self.local);
                let loaded = spawn_blocking(move || local.load_keys()).await;
                loaded.map_err(rpc::Error::rejected)?.map_err(rpc::Error::rejected)?;
            }
            Ok(self.status())
        })
    }
}
