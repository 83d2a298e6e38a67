// Extracts the archives that tasks fetch.
#pragma once
#include <string>

/** Matches upstream's suffixes: .tar, .tgz, .tar.gz, .tbz2, .tar.bz2, .txz, .tar.xz, .zip, .gz */
bool isArchiveName(const std::string& name);

/**
 * Extracts an archive. An entry that would escape the folder, even through a link, is an error.
 * @param name determines the format; a plain `.gz` is extracted to this name without the suffix
 */
void extract(const std::string& file, const std::string& name, const std::string& folder);
