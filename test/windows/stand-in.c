/* A program for Windows that lets the test answer for it (stand-ins.ts). It sends its folder, its path and its arguments, each
   ended by NUL, and then a line end. The first byte of the answer is its exit status, and the rest is its output. */
#include <winsock2.h>
#include <direct.h>
#include <stdio.h>

static char text[65536];

static void send_word(SOCKET test, const wchar_t *word) {
  send(test, text, WideCharToMultiByte(CP_UTF8, 0, word, -1, text, sizeof text, NULL, NULL), 0);
}

int wmain(int count, wchar_t **words) {
  WSADATA version;
  WSAStartup(MAKEWORD(2, 2), &version);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  SOCKET test = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(test, (struct sockaddr *)&address, sizeof address) != 0) return 99;
  send_word(test, _wgetcwd(NULL, 0));
  for (int i = 0; i < count; i++) send_word(test, words[i]);
  send(test, "\n", 1, 0);
  char status = 99;
  recv(test, &status, 1, 0);
  /* In text mode, so lines end with CRLF. */
  for (int got; (got = recv(test, text, sizeof text, 0)) > 0;) fwrite(text, 1, got, status == 0 ? stdout : stderr);
  return status;
}
