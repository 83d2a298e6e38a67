#include "archive.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <unistd.h>

#include <memory>
#include <stdexcept>

#include "text.hpp"

static bool isPlainGzip(const std::string& name) { return endsWith(name, ".gz") && !endsWith(name, ".tar.gz"); }

bool isArchiveName(const std::string& name) {
  for (auto suffix : {".tar", ".tgz", ".tar.gz", ".tbz2", ".tar.bz2", ".txz", ".tar.xz", ".zip", ".gz"})
    if (endsWith(name, suffix)) return true;
  return false;
}

static void check(archive* handle, int result) {
  if (result < ARCHIVE_WARN)
    throw std::runtime_error(archive_error_string(handle) ? archive_error_string(handle) : "corrupt archive");
}

void extract(const std::string& file, const std::string& name, const std::string& folder) {
  std::unique_ptr<archive, int (*)(archive*)> from(archive_read_new(), archive_read_free),
      to(archive_write_disk_new(), archive_write_free);
  archive_read_support_filter_gzip(from.get());
  archive_read_support_filter_bzip2(from.get());
  archive_read_support_filter_xz(from.get());
  if (isPlainGzip(name)) archive_read_support_format_raw(from.get());
  archive_read_support_format_tar(from.get());
  archive_read_support_format_zip(from.get());
  check(from.get(), archive_read_open_filename(from.get(), file.c_str(), 1 << 16));
  // Archive entries are extracted relative to the working directory.
  if (chdir(folder.c_str())) throw std::runtime_error("cannot enter the folder " + folder);
  archive_write_disk_set_options(to.get(), ARCHIVE_EXTRACT_TIME | ARCHIVE_EXTRACT_PERM |
                                               ARCHIVE_EXTRACT_SECURE_SYMLINKS | ARCHIVE_EXTRACT_SECURE_NODOTDOT |
                                               ARCHIVE_EXTRACT_SECURE_NOABSOLUTEPATHS);
  for (archive_entry* entry;;) {
    int result = archive_read_next_header(from.get(), &entry);
    if (result == ARCHIVE_EOF) return;
    check(from.get(), result);
    if (isPlainGzip(name)) archive_entry_set_pathname(entry, name.substr(0, name.size() - 3).c_str());
    check(to.get(), archive_write_header(to.get(), entry));
    const void* chunk;
    size_t size;
    la_int64_t offset;
    while ((result = archive_read_data_block(from.get(), &chunk, &size, &offset)) == ARCHIVE_OK)
      check(to.get(), int(archive_write_data_block(to.get(), chunk, size, offset)));
    if (result != ARCHIVE_EOF) check(from.get(), result);
    check(to.get(), archive_write_finish_entry(to.get()));
  }
}
