//! The errors in the configuration of an input.

/// An invalid setting of a syslog, NetFlow, Kafka, NATS or S3 input.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InputConfigError {
    #[error("invalid listen address {address:?}: expected IP:PORT")]
    ListenAddress { address: String },
    #[error("`senders` is empty: list the addresses or networks that may send")]
    NoSenders,
    #[error("invalid sender {sender:?}: expected IP or IP/PREFIX")]
    Sender { sender: String },
    #[error("TLS requires the protocol `tcp`")]
    TlsWithUdp,
    #[error("`clients` requires `certificate` and `key`")]
    ClientsWithoutTls,
    #[error("`certificate` and `key` must be set together")]
    IncompleteIdentity,
    #[error("`user` and `password` must be set together")]
    IncompleteLogin,
    #[error("`brokers` must list addresses as HOST:PORT")]
    KafkaBrokers,
    #[error("`topic` and `name` must consist of letters, digits and - _ .")]
    KafkaName,
    #[error("set only one of `credentials`, `password`, `token` and `nkey`")]
    SeveralNatsLogins,
    #[error("invalid server {server:?}: expected nats://HOST:4222")]
    NatsServer { server: String },
    #[error("invalid {kind} name {name:?}")]
    NatsName { kind: &'static str, name: String },
    #[error("`url` must have the form s3://BUCKET/PREFIX")]
    S3Url,
    #[error("`endpoint` must use HTTPS, unless it is on this machine")]
    S3Endpoint,
    #[error("`interval_secs` must be 1 to 86400")]
    S3Interval,
}
