//! The addresses from which a listener accepts records.

use crate::config_error::InputConfigError;
use ipnet::IpNet;
use std::net::IpAddr;

pub fn parse_network(text: &str) -> Option<IpNet> {
    text.parse().ok().or_else(|| text.parse::<IpAddr>().ok().map(IpNet::from))
}

/// Validates a list of senders. UDP requires one, because anyone can send a datagram.
pub fn check_senders(senders: &[String]) -> Result<(), InputConfigError> {
    if senders.is_empty() {
        return Err(InputConfigError::NoSenders);
    }
    match senders.iter().find(|sender| parse_network(sender).is_none()) {
        Some(sender) => Err(InputConfigError::Sender { sender: sender.clone() }),
        None => Ok(()),
    }
}
