"""Serves moto on loopback, and runs the AWS CLI for each line of arguments that it reads.

The CLI stays loaded, since it takes longer to start than to do a dozen calls.
"""
import contextlib, functools, io, json, logging, sys

from awscli.clidriver import create_clidriver
from moto.server import ThreadedMotoServer

logging.getLogger("werkzeug").setLevel(logging.ERROR)
ThreadedMotoServer("127.0.0.1", 5000, verbose=False).start()
loader = create_clidriver().session.get_component("data_loader")


@functools.cache
def cli(_operation):
    """One for each operation, as these leave hooks behind that break others."""
    driver = create_clidriver()
    driver.session.register_component("data_loader", loader)
    driver.session.create_client = functools.cache(driver.session.create_client)
    return driver


print("ready", flush=True)
for line in sys.stdin:
    words = json.loads(line)
    output, errors = io.StringIO(), io.StringIO()
    with contextlib.redirect_stdout(output), contextlib.redirect_stderr(errors):
        code = cli(words[words.index("ec2") + 1]).main(words)
    reply = {"code": code, "output": output.getvalue(), "errors": errors.getvalue()}
    print(json.dumps({"Exit": reply}), flush=True)
