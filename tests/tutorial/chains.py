"""The combinations of signer, validator and public server that `zone config` offers."""

from dataclasses import dataclass

from machines import Machine

# The addresses are those of docs/how-to/dnssec.md. A guest is a further provider that takes the signed zones.
SIGNER = Machine(31)
VALIDATOR = Machine(41)
PUBLIC = Machine(21)
GUEST = Machine(22)


@dataclass
class Layout:
    # for `zone provider add`
    servers: str
    public: list[Machine]


LAYOUTS = {
    "validator": Layout(f"--server {SIGNER.address}:53 --behind-signer {VALIDATOR.address}:53 --behind-signer {PUBLIC.address}:53", [PUBLIC]),
    "direct": Layout(f"--server {SIGNER.address}:53 --secondary {PUBLIC.address}:53", [SIGNER, PUBLIC]),
    # The validator is on the signer's machine. If Knot signs, one process has both ports.
    "colocated": Layout(f"--server {SIGNER.address}:5300 --behind-signer {SIGNER.address}:53 --behind-signer {PUBLIC.address}:53", [SIGNER, PUBLIC]),
}
UNSIGNED = Layout(f"--server {PUBLIC.address}:53", [PUBLIC])
PUBLIC_OPTIONS = {
    "nsd": "--public nsd",
    "knot": "--public knot",
    "bind": "--public bind",
    "nsd-catalog": "--public nsd --nsd-catalog",
    "nsd-nocatalog": "--public nsd --no-catalog",
    "knot-nocatalog": "--public knot --no-catalog",
    "bind-nocatalog": "--public bind --no-catalog",
}


@dataclass
class Chain:
    name: str
    layout: Layout
    # for `zone config`
    options: str

    @property
    def is_signed(self) -> bool:
        return self.layout is not UNSIGNED


def all_chains() -> list[Chain]:
    chains = []
    for public, options in PUBLIC_OPTIONS.items():
        for signer in ["knot", "bind"]:
            chains += [Chain(f"{signer}-{name}-{public}", layout, f"--signer {signer} {options}") for name, layout in LAYOUTS.items()]
        chains.append(Chain(f"unsigned-{public}", UNSIGNED, f"--provider quay {options}"))
    return chains
