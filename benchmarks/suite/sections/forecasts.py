"""Compares `forecast` with other methods on public hourly series."""

import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import lightgbm
import numpy as np
import pandas as pd

from suite.context import Context
from suite.page import Table, bold

DAY = 24
WEEK = 7 * DAY
HORIZON = 2 * DAY
LAGS = np.array([1, 2, 3, 23, 24, 25, 47, 48, 71, 72, 143, 144, 167, 168])


def m4(context: Context) -> list[np.ndarray]:
    table = pd.read_csv(context.data("data/m4/Hourly-train.csv"), index_col=0)
    return [row.dropna().to_numpy(float) for _, row in table.iterrows()]


def honeypots(context: Context) -> list[np.ndarray]:
    """Cuts four weeks and the horizon out of each column, starting once a week."""
    table = pd.read_csv(context.data("data/honeypot/attacks-per-hour.csv"), index_col="hour")
    length = 4 * WEEK + HORIZON
    starts = range(0, len(table) - length + 1, WEEK)
    return [table[name].to_numpy(float)[at : at + length] for name in table for at in starts]


def last_day(history: np.ndarray) -> np.ndarray:
    return np.resize(history[-DAY:], HORIZON)


def weekly_median(history: np.ndarray) -> np.ndarray:
    return np.full(HORIZON, np.median(history[-WEEK:]))


def boosted_trees(history: np.ndarray) -> np.ndarray:
    """Predicts one hour from earlier ones with LightGBM, and continues from its own predictions."""
    values = np.append(history, np.zeros(HORIZON))

    def features(hours: np.ndarray) -> np.ndarray:
        return np.column_stack([values[hours[:, None] - LAGS], hours % DAY, hours % WEEK])

    known = np.arange(WEEK, len(history))
    settings = {"num_leaves": 15, "learning_rate": 0.06, "num_threads": 1, "verbose": -1}
    model = lightgbm.train(settings, lightgbm.Dataset(features(known), values[known]), 150)
    for hour in range(len(history), len(values)):
        [values[hour]] = model.predict(features(np.array([hour])), num_threads=1)
    return values[-HORIZON:]


OTHER_METHODS = {"LightGBM": boosted_trees, "Last day": last_day, "Median": weekly_median}


def forecast(context: Context, histories: list[np.ndarray]) -> pd.DataFrame:
    """Returns one row per series, and for each output column, one column per hour ahead."""
    rows = pd.concat(
        pd.DataFrame({"series": number, "t": range(1, len(history) + 1), "value": history})
        for number, history in enumerate(histories)
    )
    rows.to_csv(context.work / "history.csv", index=False)
    context.watchfire(f"forecast --input history.csv --horizon {HORIZON} --out forecast.csv")

    output = pd.read_csv(context.work / "forecast.csv")
    output["ahead"] = output.groupby("series").cumcount()
    return output.pivot(index="series", columns="ahead")


def compare(context: Context, series: list[np.ndarray]) -> list[str]:
    histories = [values[:-HORIZON] for values in series]
    actual = np.array([values[-HORIZON:] for values in series])
    daily_changes = [np.abs(history[DAY:] - history[:-DAY]).mean() for history in histories]

    def mase(predicted: np.ndarray) -> float:
        return float((np.abs(actual - predicted).mean(axis=1) / daily_changes).mean())

    ours = forecast(context, histories)
    own_error = mase(ours["mean"].to_numpy())
    cells = [f"{own_error:.3f}"]
    for method in OTHER_METHODS.values():
        with ThreadPoolExecutor(os.cpu_count()) as pool:
            error = mase(np.array(list(pool.map(method, histories))))
        cells.append(bold(f"{error:.3f}", when=error < own_error))

    for level in (80, 95):
        is_inside = (ours[f"lo{level}"] <= actual) & (ours[f"hi{level}"] >= actual)
        cells.append(f"{is_inside.to_numpy().mean():.1%}")

    next_day = actual[:, :DAY]
    wape = np.abs(next_day - ours["mean"].to_numpy()[:, :DAY]).sum() / next_day.sum()
    return [*cells, f"{1 - wape:.1%}"]


def measure(context: Context) -> Iterator[Table]:
    coverage = ["In the 80% interval", "In the 95% interval"]
    header = ["Data set", "Forecasts", "Watchfire", *OTHER_METHODS, *coverage, "Accuracy"]
    table = Table("forecasts", header)
    for name, series in {"M4 hourly": m4(context), "Honeypots": honeypots(context)}.items():
        chosen = context.size(series, quick=series[:12])
        table.add(name, len(chosen), *compare(context, chosen))
    yield table
