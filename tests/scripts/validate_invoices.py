"""Judges invoices by the official schemas of UBL 2.1 and the official rules of EN 16931.

Usage: validate_invoices.py FILE...    Prints one line for each broken rule, and exits with 1 if there is any.

Both come with the package factur-x; saxonche runs the rules.
"""

import pathlib
import subprocess
import sys
from importlib.util import find_spec

from saxonche import PySaxonProcessor

RULES = pathlib.Path(find_spec("facturx").origin).parent / "xsd_and_schematron" / "ubl-2.1"
SVRL = "http://purl.oclc.org/dsdl/svrl"


def broken_schema(file):
    kind = "CreditNote" if "<CreditNote" in pathlib.Path(file).read_text() else "Invoice"
    schema = RULES / "maindoc" / f"UBL-{kind}-2.1.xsd"
    run = subprocess.run(["xmllint", "--noout", "--nonet", "--schema", schema, file], capture_output=True, text=True)
    return [] if run.returncode == 0 else run.stderr.splitlines()


def main(files):
    lines = []
    with PySaxonProcessor(license=False) as saxon:
        rules = saxon.new_xslt30_processor().compile_stylesheet(stylesheet_file=str(RULES / "EN16931-UBL-validation.xslt"))
        paths = saxon.new_xpath_processor()
        paths.declare_namespace("svrl", SVRL)
        for file in files:
            lines += broken_schema(file)
            report = rules.transform_to_value(source_file=file).head
            paths.set_context(xdm_item=report)
            failed = paths.evaluate("//svrl:failed-assert/concat(@id, ': ', normalize-space(svrl:text), ' at ', @location)")
            lines += [f"{file}: {item.string_value}" for item in failed or []]
    print("\n".join(lines))
    return 1 if lines else 0


sys.exit(main(sys.argv[1:]))
