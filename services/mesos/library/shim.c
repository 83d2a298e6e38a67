/* Replaces the Ubuntu 16.04 libraries that libmesos.so links to and newer systems lack. link.sh installs it under each
   of their names, with the symbol versions in shim.map. Missing functions are resolved lazily, so calling one would abort
   with "undefined symbol". None is called: OpenSSL serves libprocess TLS and --jwt_secret_key, which the launchers reject;
   Subversion serves registry diffs, which the master never writes; Python serves the library's scheduler module. */

/* The fetcher cache uses libcurl to query sizes. Each old symbol version jumps to the current function. */
#define CURL(name)                                                       \
  __asm__(".globl old_" #name "\n.type old_" #name ",@function\n"        \
          ".symver old_" #name "," #name "@CURL_OPENSSL_3\n"             \
          "old_" #name ": jmp *" #name "@GOTPCREL(%rip)\n"               \
          ".size old_" #name ",.-old_" #name "\n");
CURL(curl_global_init)
CURL(curl_easy_init)
CURL(curl_easy_setopt)
CURL(curl_easy_perform)
CURL(curl_easy_getinfo)
CURL(curl_easy_strerror)
CURL(curl_easy_cleanup)

/* These must exist, because their addresses are taken when the library is loaded. */
void GENERAL_NAME_free(void) { __builtin_trap(); }
void X509_NAME_free(void) { __builtin_trap(); }
void RSA_free(void) { __builtin_trap(); }
void PEM_read_bio_RSAPrivateKey(void) { __builtin_trap(); }
void PEM_read_bio_RSA_PUBKEY(void) { __builtin_trap(); }
void *PyExc_Exception, *PyExc_TypeError, *_Py_NoneStruct[4];
