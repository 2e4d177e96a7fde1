"""Compares `evaluate tabular` with other detectors on public, labelled tables."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass

import numpy as np
import pandas as pd
from sklearn.metrics import roc_auc_score, roc_curve
from sklearn.model_selection import train_test_split

from suite import other_detectors
from suite.context import Context
from suite.page import Table, at_most, bold

BUDGET = 0.01
NSL_KDD_COLUMNS = """duration protocol_type service flag src_bytes dst_bytes land wrong_fragment
    urgent hot num_failed_logins logged_in num_compromised root_shell su_attempted num_root
    num_file_creations num_shells num_access_files num_outbound_cmds is_host_login is_guest_login
    count srv_count serror_rate srv_serror_rate rerror_rate srv_rerror_rate same_srv_rate
    diff_srv_rate srv_diff_host_rate dst_host_count dst_host_srv_count dst_host_same_srv_rate
    dst_host_diff_srv_rate dst_host_same_src_port_rate dst_host_srv_diff_host_rate
    dst_host_serror_rate dst_host_srv_serror_rate dst_host_rerror_rate dst_host_srv_rerror_rate
    label difficulty""".split()


@dataclass(frozen=True)
class Split:
    """Two tables whose column `label` holds `benign` or the name of an attack."""

    train: pd.DataFrame
    test: pd.DataFrame

    def benign_only(self) -> "Split":
        return Split(self.train[self.train.label == "benign"], self.test)


def nsl_kdd(context: Context) -> Split:
    def read(name: str) -> pd.DataFrame:
        table = pd.read_csv(context.data(f"data/nsl-kdd/{name}"), names=NSL_KDD_COLUMNS)
        # The difficulty is derived from the label.
        return table.drop(columns="difficulty").replace({"label": {"normal": "benign"}})

    return Split(read("KDDTrain+_20Percent.txt"), read("KDDTest+.txt"))


def unsw_nb15(context: Context) -> Split:
    table = pd.read_csv(context.data("data/unsw-nb15/unsw-nb15_training_10K.csv"))
    table["label"] = table.label.str.lower()
    return Split(*train_test_split(table, test_size=0.4, stratify=table.label, random_state=42))


def iot_23(context: Context) -> Split:
    def read(*captures: str) -> pd.DataFrame:
        paths = [context.data(f"data/iot-23/CTU-{name}-1-labeled.csv") for name in captures]
        table = pd.concat(map(pd.read_csv, paths), ignore_index=True)
        table["label"] = table.label.str.lower()
        return table.drop(columns="detailed-label").sort_values("ts", kind="stable")

    honeypots = [f"Honeypot-Capture-{number}" for number in (4, 5, 7)]
    train = read(*honeypots, "Malware-Capture-20")
    return Split(train, read("Malware-Capture-8", "Malware-Capture-42"))


def tpr_within_budget(is_attack: np.ndarray, scores: np.ndarray) -> float:
    fpr, tpr, _ = roc_curve(is_attack, scores, drop_intermediate=False)
    return float(tpr[fpr <= BUDGET].max())


def compare(context: Context, split: Split) -> list[str]:
    split.train.to_csv(context.work / "train.csv", index=False)
    split.test.to_csv(context.work / "test.csv", index=False)
    context.watchfire(
        "evaluate tabular --train train.csv --test test.csv --label label --benign benign "
        f"--budget {BUDGET:.0%} --scores scores.csv"
    )
    ours = pd.read_csv(context.work / "scores.csv").sort_values("row")
    others = other_detectors.scores(split.train, split.test)
    is_attack = (split.test.label != "benign").to_numpy()

    def beside_best(metric: Callable[[np.ndarray, np.ndarray], float]) -> list[str]:
        own = metric(is_attack, ours.score)
        best, name = max((metric(is_attack, scores), name) for name, scores in others.items())
        return [f"{own:.4f}", bold(f"{best:.4f}, {name}", when=best > own)]

    fpr = at_most(ours.verdict[~is_attack].mean(), BUDGET, "{:.1%}")
    tpr = ours.verdict[is_attack].mean()
    return [*beside_best(roc_auc_score), *beside_best(tpr_within_budget), f"{fpr}, {tpr:.1%}"]


def measure(context: Context) -> Iterator[Table]:
    splits = {
        "NSL-KDD": nsl_kdd(context).benign_only(),
        "UNSW-NB15": unsw_nb15(context).benign_only(),
        "IoT-23, new devices": iot_23(context).benign_only(),
        "NSL-KDD with labels": nsl_kdd(context),
        "UNSW-NB15 with labels": unsw_nb15(context),
    }
    metrics = ["AUC", "Best other", "TPR at 1% FPR", "Best other", "FPR and TPR at a 1% budget"]
    table = Table("tabular", ["Data set", *metrics])
    for name in context.size(list(splits), quick=["UNSW-NB15"]):
        table.add(name, *compare(context, splits[name]))
    yield table
