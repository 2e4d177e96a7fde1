"""Well-known detectors for tables, with usual settings and without tuning."""

import warnings
from collections import defaultdict, deque

import numpy as np
import pandas as pd
from lightgbm import LGBMClassifier
from river.anomaly import HalfSpaceTrees
from sklearn.ensemble import HistGradientBoostingClassifier, IsolationForest, RandomForestClassifier
from sklearn.exceptions import ConvergenceWarning
from sklearn.neighbors import NearestNeighbors
from sklearn.neural_network import MLPRegressor
from sklearn.preprocessing import MinMaxScaler

SEED = 42
RECENT_FLOWS = 50
VOLUMES = "duration orig_bytes resp_bytes orig_pkts resp_pkts orig_ip_bytes resp_ip_bytes".split()
STATES = "S0 S1 S2 S3 SF REJ RSTO RSTR RSTOS0 RSTRH SH SHR OTH".split()


def source_history(flows: pd.DataFrame) -> pd.DataFrame:
    """Describes, for each flow, the latest flows from the same address."""
    is_failed = flows.conn_state.isin(["S0", "REJ", "OTH"])
    columns = flows[["id.orig_h", "id.resp_h", "id.resp_p", "ts"]].assign(failed=is_failed)
    recent: dict[str, deque[list[object]]] = defaultdict(lambda: deque(maxlen=RECENT_FLOWS))

    rows = []
    for source, *flow in columns.itertuples(index=False):
        recent[source].append(flow)
        hosts, ports, times, failures = zip(*recent[source], strict=True)
        count = len(times)
        rows.append(
            {
                "flows": np.log1p(count),
                "hosts": len(set(hosts)) / count,
                "ports": len(set(ports)) / count,
                "failures": sum(failures) / count,
                "gap": np.log1p((times[-1] - times[0]) / count),
            }
        )
    return pd.DataFrame(rows, index=flows.index)


def flow_features(flows: pd.DataFrame) -> pd.DataFrame:
    numbers = flows[[*VOLUMES, "id.resp_p"]].apply(pd.to_numeric, errors="coerce")
    columns = np.log1p(numbers.fillna(0))
    columns["well_known"] = flows["id.resp_p"] < 1024
    for protocol in ("tcp", "udp", "icmp"):
        columns[protocol] = flows.proto == protocol
    for state in STATES:
        columns[state] = flows.conn_state == state
    for service in ("dns", "http", "ssl", "dhcp", "ssh"):
        columns[service] = flows.service.astype(str).str.contains(service)
    return columns.join(source_history(flows)).astype(float)


def features(table: pd.DataFrame) -> pd.DataFrame:
    """Returns numbers as logarithms, and text as one Boolean column per value."""
    if "id.orig_h" in table:
        return flow_features(table)
    columns = pd.get_dummies(table.drop(columns="label"))
    return columns.assign(**np.log1p(columns.select_dtypes("number")))


def half_space_trees(train: np.ndarray, test: np.ndarray) -> np.ndarray:
    model = HalfSpaceTrees(n_trees=25, height=8, window_size=250, seed=SEED)
    for row in train.tolist():
        model.learn_one(dict(enumerate(row)))
    return np.array([model.score_one(dict(enumerate(row))) for row in test.clip(0, 1).tolist()])


def autoencoder(train: np.ndarray, test: np.ndarray) -> np.ndarray:
    model = MLPRegressor(hidden_layer_sizes=(64, 8, 64), max_iter=30, tol=0, random_state=SEED)
    with warnings.catch_warnings(action="ignore", category=ConvergenceWarning):
        model.fit(train, train)
    return ((model.predict(test) - test) ** 2).mean(axis=1)


def scores(train_table: pd.DataFrame, test_table: pd.DataFrame) -> dict[str, np.ndarray]:
    """Scores the test rows with classifiers if there are attacks to learn from, or as outliers."""
    columns = features(train_table)
    test_columns = features(test_table).reindex(columns=columns.columns, fill_value=False)
    scaler = MinMaxScaler()
    train = scaler.fit_transform(columns)
    test = scaler.transform(test_columns).clip(-0.5, 1.5)

    is_attack = train_table.label != "benign"
    if is_attack.any():
        classifiers = {
            "random forest": RandomForestClassifier(random_state=SEED),
            "gradient boosting": HistGradientBoostingClassifier(random_state=SEED),
            "LightGBM": LGBMClassifier(n_estimators=200, random_state=SEED, n_jobs=1, verbose=-1),
        }
        return {
            name: model.fit(train, is_attack).predict_proba(test)[:, 1]
            for name, model in classifiers.items()
        }

    distances, _ = NearestNeighbors(n_neighbors=5).fit(train).kneighbors(test)
    # Half-space trees pick columns at random, so the many Boolean ones would drown the others.
    is_number = (columns.dtypes != "bool").to_numpy()
    return {
        "isolation forest": -IsolationForest(random_state=SEED).fit(train).score_samples(test),
        "k-NN": distances[:, -1],
        "autoencoder": autoencoder(train, test),
        "half-space trees": half_space_trees(train[:, is_number], test[:, is_number]),
    }
