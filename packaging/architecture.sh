# shellcheck shell=bash
# For the scripts that take programs of either architecture. They define `fail`.

# read_architecture DIRECTORY looks at the programs there, and sets
#   architecture  Debian's name for it
#   processor     the name that compilers use
#   emulator      the words that run such a program on this machine, if any
read_architecture() {
    local machines
    machines=$(LC_ALL=C readelf --file-header "$1"/namingo-{node,admin} | sed -n 's/^ *Machine: *//p' | sort -u) ||
        fail "can't read the programs in $1: they must be built for Linux, and binutils installed"
    case $machines in
        'Advanced Micro Devices X86-64') architecture=amd64 processor=x86_64 ;;
        AArch64) architecture=arm64 processor=aarch64 ;;
        *) fail "the programs in $1 must both be for amd64 or both for arm64, but are for: ${machines//$'\n'/, }" ;;
    esac

    emulator=()
    [ "$processor" != "$(uname -m)" ] || return 0
    emulator=("qemu-$processor" -L "/usr/$processor-linux-gnu")
    if ! command -v "${emulator[0]}" >/dev/null || [ ! -e "${emulator[2]}/lib/libgcc_s.so.1" ]; then
        fail "programs for $architecture can't run here: install qemu-user and libgcc-s1-$architecture-cross"
    fi
}
