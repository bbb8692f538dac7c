/** Keeps an account's computers up to date with each other by mail. See docs/reference/computers.md. */
export { readHomeAddresses } from './addresses.ts'
export type { Computers } from './computers.ts'
