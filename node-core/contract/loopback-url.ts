/** Whether a URL has a loopback host. */
export const isLoopbackUrl = (address: string): boolean =>
  /^https?:\/\/(localhost|127\.\d+\.\d+\.\d+|\[::1\])(:|\/|$)/.test(address)
