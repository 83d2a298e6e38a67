#include "archive.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <unistd.h>

#include <memory>
#include <stdexcept>

#include "text.hpp"

static bool isLoneGzip(const std::string& name) { return endsWith(name, ".gz") && !endsWith(name, ".tar.gz"); }

bool isArchiveName(const std::string& name) {
  for (auto ending : {".tar", ".tgz", ".tar.gz", ".tbz2", ".tar.bz2", ".txz", ".tar.xz", ".zip", ".gz"})
    if (endsWith(name, ending)) return true;
  return false;
}

static void check(archive* side, int result) {
  if (result < ARCHIVE_WARN)
    throw std::runtime_error(archive_error_string(side) ? archive_error_string(side) : "the archive is broken");
}

void extract(const std::string& file, const std::string& name, const std::string& folder) {
  std::unique_ptr<archive, int (*)(archive*)> from(archive_read_new(), archive_read_free),
      to(archive_write_disk_new(), archive_write_free);
  archive_read_support_filter_gzip(from.get());
  archive_read_support_filter_bzip2(from.get());
  archive_read_support_filter_xz(from.get());
  if (isLoneGzip(name)) archive_read_support_format_raw(from.get());
  archive_read_support_format_tar(from.get());
  archive_read_support_format_zip(from.get());
  check(from.get(), archive_read_open_filename(from.get(), file.c_str(), 1 << 16));
  // The names in an archive are relative to where it is extracted.
  if (chdir(folder.c_str())) throw std::runtime_error("no folder " + folder);
  archive_write_disk_set_options(to.get(), ARCHIVE_EXTRACT_TIME | ARCHIVE_EXTRACT_PERM |
                                               ARCHIVE_EXTRACT_SECURE_SYMLINKS | ARCHIVE_EXTRACT_SECURE_NODOTDOT |
                                               ARCHIVE_EXTRACT_SECURE_NOABSOLUTEPATHS);
  for (archive_entry* entry;;) {
    int result = archive_read_next_header(from.get(), &entry);
    if (result == ARCHIVE_EOF) return;
    check(from.get(), result);
    if (isLoneGzip(name)) archive_entry_set_pathname(entry, name.substr(0, name.size() - 3).c_str());
    check(to.get(), archive_write_header(to.get(), entry));
    const void* part;
    size_t size;
    la_int64_t offset;
    while ((result = archive_read_data_block(from.get(), &part, &size, &offset)) == ARCHIVE_OK)
      check(to.get(), int(archive_write_data_block(to.get(), part, size, offset)));
    if (result != ARCHIVE_EOF) check(from.get(), result);
    check(to.get(), archive_write_finish_entry(to.get()));
  }
}
