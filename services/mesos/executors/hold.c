/* The program of the container that holds a pod's network: it waits for its end, and needs nothing around it. */
void _start(void) {
  for (;;) __asm__ volatile("syscall" : : "a"(34 /* pause */) : "rcx", "r11", "memory");
}
