import { computers } from '../../node-core/contract/api/computers.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { useRead } from './api.ts'

export type OtherComputer = Output<(typeof computers)['computers.list']>['items'][number]

/** The account's other computers that share its mailboxes. */
export const useOtherComputers = (): readonly OtherComputer[] => useRead(computers['computers.list'], {}).data?.items ?? []

/** How much is still to copy between this computer and `device`. Undefined unless `device` is another computer. */
export const useCopyOn = (device: string) =>
  useRead(computers['computers.list'], {}).data?.copies?.find(({ id }) => id === device)

/** Keeps those counts current. They change without a notice from the node. */
export const useWatchComputers = (): void => void useRead(computers['computers.list'], {}, { watch: true })

/** The name of the computer that sends for the account, if that is another one and it is not known to be running. */
export function useAwaitedComputer(enabled = true): string | undefined {
  const { data } = useRead(computers['computers.home'], {}, { enabled })
  return enabled && (data?.state === 'away' || data?.state === 'checking') ? (data.name ?? '') : undefined
}
