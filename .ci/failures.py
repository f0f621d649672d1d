"""Prints why a run has failed, in about 25 lines.

Usage: python3 .ci/failures.py [MAVEN_LOG...]

Failed tests come from the reports below the current directory. Other errors, such as those of the
compiler or a crashed JVM, come from the logs.
"""

import re
import sys
from pathlib import Path
from xml.etree import ElementTree

LINES = 25
WIDTH = 500
FRAMES = 4
BUILD_ERROR = re.compile(
    r"\[(ERROR|WARN\w*)] (Failed to execute|There was |.*BooterForkException: "
    r"|\S+\.(java|scala|kt):|org\.raftactors\.\S+$)"
)


def describe(trace):
    """Returns a line for the exception and each cause, with its message and first project frames."""
    lines = []
    for part in re.split(r"\n(?=Caused by: )", trace.strip()):
        message = " ".join(part.split("\n\tat ")[0].split())
        if len(message) > WIDTH:  # An assertion often names the difference at its end.
            message = f"{message[:WIDTH // 2]} [...] {message[-WIDTH // 2:]}"
        frames = re.findall(r"\n\tat (?:\S*/)?org\.raftactors\.\S+\((.*)\)", part)[:FRAMES]
        lines.append(f"  {message}" + (f" (at {', '.join(frames)})" if frames else ""))
    return lines


def failed_tests():
    """Yields the name and the description of each failed test."""
    for report in sorted(Path().glob("**/target/*-reports/TEST-*.xml")):
        try:
            cases = ElementTree.parse(report).iter("testcase")
        except ElementTree.ParseError as error:
            yield str(report), [f"  The report cannot be read: {error}"]
            continue
        for case in cases:
            for failure in case.findall("failure") + case.findall("error"):
                name = f"{case.get('classname')}.{case.get('name')}"
                yield name, describe(failure.text or failure.get("message", ""))


def build_errors(logs):
    lines = (line for log in logs for line in Path(log).read_text(errors="replace").splitlines())
    return list(dict.fromkeys(line[:WIDTH] for line in lines if BUILD_ERROR.match(line)))


def main():
    failures = list(failed_tests())
    errors = build_errors(sys.argv[1:])[: LINES // 4 if failures else LINES]
    for name, (first, *causes) in failures:
        room = (LINES - len(errors)) // len(failures) - 2
        # If lines are scarce, the innermost causes say the most, and all share one line.
        separator = "\n" if room > 0 else ""
        print(f"FAILED {name}", first, *causes[-max(room, 1) :], sep=separator)
    for error in errors:
        print(error)


if __name__ == "__main__":
    main()
