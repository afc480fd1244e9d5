/* bcryptprimitives.dll, which Wine 8 lacks and esbuild needs. */
int SystemFunction036(void *buffer, unsigned bytes);

__declspec(dllexport) int ProcessPrng(void *buffer, unsigned long long bytes) {
  SystemFunction036(buffer, bytes);
  return 1;
}
