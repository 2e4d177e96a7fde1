"""Apache Spark queries a year of the bucket, on a standalone master with two workers.

PySpark comes without Hadoop's S3 client, so the workers read a synced copy of the bucket.
"""

import datetime
import json
import os
from pathlib import Path
from typing import Any

from bucket import Bucket, send
from harness import OPENER, Cluster, require, until
from py4j.protocol import Py4JJavaError
from pyspark.errors import PySparkException
from pyspark.sql import SparkSession

DAYS = [datetime.date(2025, 1, 1) + datetime.timedelta(days) for days in range(365)]
# A segment has at most 256 partitions, and each day has two.
DAYS_PER_SEGMENT = 100
LOOPBACK = "127.0.0.1"

# The queries that the manual shows.
BY_MONTH = """
    SELECT month(day) AS month, count(*) AS records FROM events
    WHERE tenant = 'default' AND log = 'security' AND day >= '2025-10-01' GROUP BY ALL ORDER BY ALL"""
BY_FIELD = "SELECT EventID, count(*) FROM security GROUP BY ALL ORDER BY ALL"


def day_log(day: datetime.date) -> str:
    """Returns three records in two logs. The Security log has a further field from July on."""
    def record(channel: str, event_id: int, fields: dict[str, str]) -> str:
        return json.dumps({"EventTime": f"{day}T08:00:00Z", "Hostname": "ws1", "Channel": channel,
                           "EventID": event_id} | fields) + "\n"

    fields = {"TargetUserName": "ann"} | ({"Department": "sales"} if day.month >= 7 else {})
    return record("Security", 4634, fields) + record("Security", 4647, fields) + record("System", 7036, {})


def upload_year(cluster: Cluster, bucket: Bucket) -> Path:
    """Sends a year of logs, and returns a copy of the bucket's `events`."""
    for start in range(0, len(DAYS), DAYS_PER_SEGMENT):
        days = DAYS[start:start + DAYS_PER_SEGMENT]
        send(cluster, "".join(map(day_log, days)))
        parts = 2 * (start + len(days))
        until("the segment is uploaded", lambda parts=parts: len(bucket.keys("events/")) == parts)

    for key in bucket.keys("events/"):
        (cluster.dir / key).parent.mkdir(parents=True, exist_ok=True)
        bucket.s3.download_file("logs", key, str(cluster.dir / key))
    return cluster.dir / "watchfire/events"


def get_json(url: str) -> Any:
    return json.load(OPENER.open(url, timeout=30))


def start_spark(cluster: Cluster) -> SparkSession:
    """Starts a master and two workers with one core each, and connects to them."""
    _, master_port, status_port, driver_port, *_ = cluster.spare_ports
    master = f"spark://{LOOPBACK}:{master_port}"
    os.environ |= {"SPARK_LOCAL_IP": LOOPBACK, "SPARK_LOCAL_DIRS": str(cluster.dir)}
    env = dict(os.environ) | {"SPARK_MASTER_OPTS": "-Dspark.master.rest.enabled=false"}

    cluster.spawn("spark-class", "org.apache.spark.deploy.master.Master", "--host", LOOPBACK,
                  "--port", master_port, "--webui-port", status_port, env=env)
    status = f"http://{LOOPBACK}:{status_port}/json/"
    until("the master is up", lambda: get_json(status), timeout=300)
    for number in range(2):
        cluster.spawn("spark-class", "org.apache.spark.deploy.worker.Worker", "--host", LOOPBACK, "--webui-port", 0,
                      "--cores", 1, "--memory", "1g", "--work-dir", f"worker{number}", master, env=env)
    until("both workers have joined", lambda: get_json(status)["aliveworkers"] == 2, timeout=300)

    settings = {
        "spark.driver.host": LOOPBACK,
        "spark.ui.port": driver_port,
        "spark.ui.showConsoleProgress": False,
        "spark.sql.session.timeZone": "UTC",
        "spark.sql.shuffle.partitions": 2,
        "spark.sql.warehouse.dir": str(cluster.dir / "warehouse"),
        # The default starts one task for each directory, which takes longer than listing it.
        "spark.sql.sources.parallelPartitionDiscovery.parallelism": 2,
    }
    spark = SparkSession.builder.master(master).config(map=settings).getOrCreate()
    until("each worker has an executor", lambda: len(executors(spark)) == 2, timeout=300)
    return spark


def monitor(spark: SparkSession, path: str) -> Any:
    """Calls Spark's monitoring API, which learns of finished work a moment later."""
    context = spark.sparkContext
    return get_json(f"{context.uiWebUrl}/api/v1/applications/{context.applicationId}/{path}")


def executors(spark: SparkSession) -> list[dict[str, Any]]:
    return [executor for executor in monitor(spark, "executors") if executor["id"] != "driver"]


def query(spark: SparkSession, sql: str) -> list[list[Any]]:
    return [list(row) for row in spark.sql(sql).collect()]


def files_read(spark: SparkSession, sql: str) -> int:
    """Runs a query, and returns the number of files that its scan selected."""
    spark.sparkContext.setJobDescription("measured")
    query(spark, sql)
    spark.sparkContext.setJobDescription(None)

    def last_count() -> list[str]:
        last = monitor(spark, "sql?length=1000")[-1]
        metrics = [metric for node in last["nodes"] for metric in node["metrics"]]
        is_done = last["description"] == "measured" and last["status"] == "COMPLETED"
        return [metric["value"] for metric in metrics if is_done and metric["name"] == "number of files read"]

    [count] = until("the query's metrics", last_count)
    return int(count)


def check_whole_year(spark: SparkSession) -> None:
    assert len(query(spark, "SELECT * FROM events")) == 3 * len(DAYS)
    until("both workers have read parts", lambda: all(executor["totalInputBytes"] for executor in executors(spark)))
    assert len({executor["executorLogs"]["stdout"].split("/")[2] for executor in executors(spark)}) == 2

    found = query(spark, "SELECT min(time)::STRING, max(time)::STRING, count(*) FILTER (WHERE to_date(time) != day) FROM events")
    assert found == [["2025-01-01 08:00:00", "2025-12-31 08:00:00", 0]], found


def check_fields(spark: SparkSession, events: Path) -> None:
    log = f"{events}/tenant=default/site=eu/log=security"
    spark.read.options(basePath=str(events), mergeSchema=True).parquet(log).createOrReplaceTempView("security")
    assert query(spark, BY_FIELD) == [[4634, 365], [4647, 365]]
    assert query(spark, "SELECT min(day)::STRING FROM security WHERE Department = 'sales'") == [["2025-07-01"]]


def check_pruning(spark: SparkSession, events: Path) -> None:
    assert files_read(spark, BY_MONTH) == 92

    # Only a query that opens the part fails once it is damaged.
    [part] = events.glob("*/*/log=security/day=2025-09-30/*.parquet")
    part.write_bytes(bytes(part.stat().st_size))
    assert query(spark, BY_MONTH) == [[10, 62], [11, 60], [12, 62]]
    spark.sparkContext.setLogLevel("OFF")
    try:
        query(spark, BY_MONTH.replace("2025-10-01", "2025-09-30"))
    except (PySparkException, Py4JJavaError) as error:
        assert part.name in str(error), error
    else:
        raise AssertionError("the damaged part was not read")


def run(cluster: Cluster) -> None:
    require("java", "spark-class")
    bucket = Bucket(cluster)
    cluster.start(bucket.config, names=["eu-1"])
    events = upload_year(cluster, bucket)
    assert cluster.run("search", "* | count") == f"{3 * len(DAYS)}\n"

    with start_spark(cluster) as spark:
        spark.read.parquet(str(events)).createOrReplaceTempView("events")
        check_whole_year(spark)
        check_fields(spark, events)
        check_pruning(spark, events)
