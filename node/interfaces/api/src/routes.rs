//! The route table.

use super::{
    ApiState, actor_commands, audit, bundles, compat, dashboard, documents, events, exceptions,
    experiments, explanations, findings, forecasts, health, learning, logs, members, metrics,
    model_switch, nodes, notify, openid, people, responses, sessions, shippers, sites, socket,
    trends,
};
use std::sync::Arc;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

/// Returns all routes with their OpenAPI descriptions. Cluster and experiment routes are included
/// only where available.
pub fn api_routes(in_cluster: bool, has_experiments: bool) -> OpenApiRouter<Arc<ApiState>> {
    let routes = standalone_routes();
    if !in_cluster {
        return routes;
    }

    let routes = if has_experiments { routes.merge(experiment_routes()) } else { routes };
    add_cluster_routes(routes)
}

/// Returns the routes that work with and without a cluster.
fn standalone_routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .merge(health_routes())
        .routes(routes!(sessions::sign_in))
        .routes(routes!(openid::begin))
        .routes(routes!(sessions::sign_out))
        .routes(routes!(sessions::who))
        .routes(routes!(sessions::set_password))
        .routes(routes!(people::people))
        .routes(routes!(people::change_person, people::remove_person))
        .routes(routes!(people::invite))
        .routes(routes!(people::keys, people::make_key))
        .routes(routes!(people::revoke_key))
        .routes(routes!(audit::audit))
        .routes(routes!(findings::findings))
        .routes(routes!(findings::finding, findings::triage))
        .routes(routes!(findings::triage_many))
        .routes(routes!(findings::explanation))
        .routes(routes!(exceptions::exceptions, exceptions::except))
        .routes(routes!(exceptions::unexcept))
        .routes(routes!(super::export_route::export))
        .routes(routes!(trends::trends))
        .routes(routes!(dashboard::metrics))
        .routes(routes!(explanations::explain))
        .routes(routes!(compat::bulk))
        .routes(routes!(events::events))
        .routes(routes!(socket::socket))
        .routes(routes!(super::report_route::report))
        .merge(super::preferences::routes())
        .merge(super::second_factor::routes())
        .merge(super::risk_routes::routes())
        .merge(super::incident_routes::routes())
        .merge(super::archive::search_route())
}

fn add_cluster_routes(routes: OpenApiRouter<Arc<ApiState>>) -> OpenApiRouter<Arc<ApiState>> {
    routes
        .routes(routes!(metrics::read_metrics))
        .routes(routes!(logs::send))
        .merge(shippers::routes())
        .merge(super::analysis::routes())
        .merge(super::integrations::routes())
        .routes(routes!(trends::predictions))
        .routes(routes!(members::members))
        .routes(routes!(members::remove))
        .routes(routes!(members::vote))
        .routes(routes!(members::barred))
        .routes(routes!(members::bar, members::unbar))
        .routes(routes!(members::flags))
        .routes(routes!(members::set_flag, members::clear_flag))
        .routes(routes!(nodes::regions))
        .routes(routes!(nodes::order, nodes::end_order))
        .routes(routes!(nodes::own))
        .routes(routes!(bundles::bundles, bundles::register))
        .routes(routes!(bundles::retire))
        .routes(routes!(bundles::step))
        .routes(routes!(bundles::playbooks, bundles::publish))
        .routes(routes!(bundles::activate))
        .routes(routes!(documents::documents))
        .routes(routes!(documents::document, documents::put_document, documents::remove_document))
        .merge(notify_routes())
        .routes(routes!(forecasts::forecasts))
        .routes(routes!(super::pseudonyms::incidents))
        .routes(routes!(super::pseudonyms::reveal))
        .routes(routes!(super::evidence::evidence))
        .merge(super::sources::routes())
        .merge(super::collectors::routes())
        .routes(routes!(super::identity_service::connect_identity_service))
        .merge(super::tenants::routes())
        .merge(super::edges::routes())
        .merge(super::rules::routes())
        .merge(super::archive::routes())
        .merge(site_routes())
        .merge(actor_routes())
        .merge(learning_and_response_routes())
}

fn health_routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(health::health))
        .routes(routes!(health::liveness))
        .routes(routes!(health::readiness))
}

fn notify_routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(notify::targets))
        .routes(routes!(notify::put_target, notify::remove_target))
        .routes(routes!(notify::test_target))
        .routes(routes!(notify::pause))
        .routes(routes!(notify::resume))
        .routes(routes!(notify::replay))
        .routes(routes!(notify::messages))
}

fn site_routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(sites::sites, sites::add_site))
        .routes(routes!(sites::update_site, sites::remove_site))
        .routes(routes!(sites::move_site))
}

fn actor_routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(nodes::actors))
        .routes(routes!(actor_commands::act))
        .routes(routes!(actor_commands::query_actor))
        .routes(routes!(actor_commands::set_log_level))
}

fn learning_and_response_routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(learning::model_status, learning::post_model_status))
        .routes(routes!(model_switch::switch_models))
        .routes(routes!(learning::feature_importance))
        .routes(routes!(learning::drift_detection))
        .routes(routes!(learning::retraining))
        .routes(routes!(learning::steer_learning))
        .routes(routes!(learning::custom_scoring))
        .routes(routes!(responses::runs, responses::begin_run))
        .routes(routes!(responses::proposals))
        .routes(routes!(responses::response_queue))
        .routes(routes!(responses::plan))
        .routes(routes!(responses::replay_playbook))
        .routes(routes!(responses::stop_all))
        .routes(routes!(responses::run))
        .routes(routes!(responses::answer))
        .routes(routes!(responses::undo))
}

fn experiment_routes() -> OpenApiRouter<Arc<ApiState>> {
    OpenApiRouter::new()
        .routes(routes!(experiments::experiments))
        .routes(routes!(experiments::run_experiment))
        .routes(routes!(experiments::stop_experiment))
        .routes(routes!(experiments::replay_experiment))
        .routes(routes!(experiments::experiment_report))
}
