"""Generates a client from the served OpenAPI document with OpenAPI Generator, and runs a program that uses it unedited.

The argument is `java` or `typescript`. The registry must be a sandbox. The generator's options are those of the manual.
"""

import os
import shutil
import socket
import subprocess
import sys
from importlib.resources import files
from pathlib import Path

import httpx
from api_trial import AUTHORITY, TIMEOUT_S, TLS, api_url, new_token

HERE = Path(__file__).parent
GENERATOR = str(files("openapi_generator_cli") / "openapi-generator.jar")
# The generator's jar has Jackson, which the Java client needs.
LIBRARIES = f"{GENERATOR}:/usr/share/java/geronimo-annotation-1.3-spec.jar"
# These halve the processor time of short runs.
JVM = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
# Nothing here uses the pages and the empty tests that come with a client.
ONLY_CODE = ["-DapiDocs=false", "-DmodelDocs=false", "-DapiTests=false", "-DmodelTests=false"]
STEP_TIMEOUT_S = 500


def run(*command: str) -> None:
    subprocess.run(command, check=True, timeout=STEP_TIMEOUT_S)


def generate(options: str) -> None:
    run("java", *JVM, *ONLY_CODE, "-jar", GENERATOR, "generate", "-i", "openapi.json", "-o", "client", *options.split())


def java() -> None:
    generate("-g java --library native -p openApiNullable=false")
    sources = [*Path("client/src/main").rglob("*.java"), HERE / "WithJavaClient.java"]
    options = [*(f"-J{option}" for option in JVM), "-proc:none", "-encoding", "UTF-8", "-d", "classes", "-cp", LIBRARIES]
    run("javac", *options, *map(str, sources))
    run("java", *JVM, "-cp", f"classes:{LIBRARIES}", "WithJavaClient")


def typescript() -> None:
    generate("-g typescript-fetch")
    shutil.copy(HERE / "with_typescript_client.ts", "main.ts")
    # The generated code has implicit types that Debian's TypeScript 4.8 can't infer.
    options = "--strict --noImplicitAny false --target es2020 --module commonjs --lib es2020,dom --outDir built"
    run("tsc", *options.split(), "main.ts")
    run("node", "built/main.js")


Path("openapi.json").write_bytes(httpx.get(f"{api_url()}/openapi.json", verify=TLS, timeout=TIMEOUT_S).content)
# The programs add a webhook, and the node may call it.
receiver = socket.create_server(("127.0.0.1", 0))
os.environ.update(
    API_URL=api_url(),
    ALPHA_TOKEN=new_token("alpha", "generated"),
    BETA_TOKEN=new_token("beta", "generated"),
    WEBHOOK_URL=f"http://127.0.0.1:{receiver.getsockname()[1]}/",
    AUTHORITY=str(AUTHORITY),
    NODE_EXTRA_CA_CERTS=str(AUTHORITY),
)
{"java": java, "typescript": typescript}[sys.argv[1]]()
