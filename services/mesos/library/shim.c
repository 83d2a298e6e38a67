/* What libmesos.so was linked with on Ubuntu 16.04 and newer machines no longer have: one file under the names that it
   asks for (see build.sh), with the symbol versions of shim.map. Functions that are not here are looked for only when
   they are called, and then end the process with "undefined symbol". None of them is: OpenSSL belongs to TLS between
   masters and agents and to --jwt_secret_key, which the launchers refuse; Subversion's to logs that keep differences
   instead of the whole registry, which a master never writes; Python's to the scheduler module that the library also is. */

/* The fetcher's cache asks for sizes: each function of the old version of libcurl jumps to the one of today's. */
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

/* Their addresses are taken when the library is loaded. */
void GENERAL_NAME_free(void) { __builtin_trap(); }
void X509_NAME_free(void) { __builtin_trap(); }
void RSA_free(void) { __builtin_trap(); }
void PEM_read_bio_RSAPrivateKey(void) { __builtin_trap(); }
void PEM_read_bio_RSA_PUBKEY(void) { __builtin_trap(); }
void *PyExc_Exception, *PyExc_TypeError, *_Py_NoneStruct[4];
