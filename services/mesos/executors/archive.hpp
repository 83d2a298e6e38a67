// Archives that tasks fetch.
#pragma once
#include <string>

/** By upstream's list: .tar, .tgz, .tar.gz, .tbz2, .tar.bz2, .txz, .tar.xz, .zip, .gz */
bool isArchiveName(const std::string& name);

/**
 * Extracts an archive; what would end up outside of the folder, also by a link, is an error.
 * @param name tells its kind; for a lone `.gz` it is that of the file too, less the ending
 */
void extract(const std::string& file, const std::string& name, const std::string& folder);
