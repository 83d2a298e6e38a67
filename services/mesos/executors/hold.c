/* The pause container that holds a pod's network namespace. It sleeps until it is killed, and needs no libc. */
void _start(void) {
  for (;;) __asm__ volatile("syscall" : : "a"(34 /* pause */) : "rcx", "r11", "memory");
}
