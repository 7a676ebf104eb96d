/* slowlink DEVICE: creates a TUN device, and hands each packet that is routed into it back to the kernel, late or not at all.
 * Each line "DELAY_MS LOSS_PERCENT" on standard input sets the link, and is answered with the number of packets since the last line.
 * Exits at the end of the input. */
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { MTU = 1500, QUEUE = 8192 };

static struct packet {
  long long due_us;
  ssize_t length;
  char bytes[MTU];
} queue[QUEUE];

static long long now_us(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000LL + now.tv_nsec / 1000;
}

int main(int argc, char **argv) {
  struct ifreq device = {.ifr_flags = IFF_TUN | IFF_NO_PI};
  if (argc != 2) {
    fputs("usage: slowlink DEVICE\n", stderr);
    return 2;
  }
  snprintf(device.ifr_name, sizeof device.ifr_name, "%s", argv[1]);
  int tun = open("/dev/net/tun", O_RDWR);
  if (tun < 0 || ioctl(tun, TUNSETIFF, &device) < 0) {
    perror("slowlink: /dev/net/tun");
    return 1;
  }
  int delay_ms = 0, loss_percent = 0;
  unsigned first = 0, end = 0, packets = 0;
  for (;;) {
    for (; first != end && queue[first % QUEUE].due_us <= now_us(); first++) {
      struct packet *due = &queue[first % QUEUE];
      if (write(tun, due->bytes, due->length) < 0) perror("slowlink: write");
    }
    int wait_ms = -1;
    if (first != end) {
      long long left_us = queue[first % QUEUE].due_us - now_us();
      wait_ms = left_us > 0 ? (left_us + 999) / 1000 : 0;
    }
    struct pollfd inputs[] = {{STDIN_FILENO, POLLIN, 0}, {tun, end - first < QUEUE ? POLLIN : 0, 0}};
    if (poll(inputs, 2, wait_ms) < 0) continue;
    if (inputs[0].revents) {
      char line[64];
      if (!fgets(line, sizeof line, stdin)) return 0;
      if (sscanf(line, "%d %d", &delay_ms, &loss_percent) != 2) {
        fputs("slowlink: expected DELAY_MS LOSS_PERCENT\n", stderr);
        return 2;
      }
      printf("%u\n", packets);
      packets = 0;
      fflush(stdout);
    }
    if (inputs[1].revents & POLLIN) {
      struct packet *next = &queue[end % QUEUE];
      next->length = read(tun, next->bytes, MTU);
      packets++;
      next->due_us = now_us() + delay_ms * 1000LL;
      if (next->length > 0 && random() % 100 >= loss_percent) end++;
    }
  }
}
