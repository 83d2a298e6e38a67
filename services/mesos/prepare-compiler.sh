#!/bin/bash
# prepare-compiler.sh <root>: creates a root file system with only the C++ compiler and the preprocessed sources.
# /units/arguments has the compiler's arguments for one unit in each line.
set -euo pipefail

root=$(realpath -m "$1")
cd "$(dirname "$0")"
mkdir -p "$root"/{units,objects}

# unit <source> <option…>
unit() {
  local name
  name=$(basename "${1%.*}")
  g++ -std=c++17 "${@:2}" -E "$1" -o "$root/units/$name.ii"
  echo "-std=c++17 ${*:2} -pipe -c /units/$name.ii -o /objects/$name.o" >>"$root/units/arguments"
}

# Parsing the headers takes longer than compiling most files, so the executors are one unit. It is the longest, and
# starts first. The files that only some programs may link are separate.
(cd executors && protoc --cpp_out=. mesos.proto)
printf '#include "%s"\n' executors/*.cpp | grep -vE '/(containerizer|fetcher|tls)\.cpp' >executors.cpp
sections=(-ffunction-sections -fdata-sections)
for source in executors.cpp executors/{containerizer,fetcher,tls}.cpp; do
  unit "$source" -Os -Wall -Wextra "${sections[@]}"
done
# An executor handles few messages, and optimizing their code would double its compile time.
unit executors/mesos.pb.cc -O0 "${sections[@]}"
# Hidden visibility keeps libmesos from binding to the launchers' vtables instead of its own.
for source in launchers/*.cpp; do unit "$source" -O1 -Wall -fvisibility=hidden; done

programs=(/usr/bin/{as,g++,xargs} "$(g++ -print-prog-name=cc1plus)")
{ printf '%s\n' "${programs[@]}"; ldd "${programs[@]}" | grep -oP '/\S+(?= \(0x)'; } | sort -u | xargs cp -L --parents -t "$root"
