//! Searches and backtests over the archive.
//!
//! `node(None)` picks any reachable node, which answers for the whole cluster.

use super::{ClusterClient, Error};
use ::search::{BacktestReport, BacktestRequest, SearchRequest, SearchResponse};
use archive::client;

impl ClusterClient {
    pub async fn search(&self, request: &SearchRequest) -> Result<SearchResponse, Error> {
        let node = self.node(None).await?;
        Ok(client::search(&self.transport, &node.address, request).await?)
    }

    pub async fn backtest(&self, request: &BacktestRequest) -> Result<BacktestReport, Error> {
        let node = self.node(None).await?;
        Ok(client::backtest(&self.transport, &node.address, request, false).await?)
    }

    /// Runs a backtest whose matches become findings.
    pub async fn raise_matches(&self, request: &BacktestRequest) -> Result<BacktestReport, Error> {
        let node = self.node(None).await?;
        Ok(client::backtest(&self.transport, &node.address, request, true).await?)
    }
}
