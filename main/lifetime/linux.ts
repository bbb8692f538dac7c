/** What is Linux's own: how the app was started there and is started again, and what a desktop says of itself over D-Bus. */
import { spawn } from 'node:child_process'
import { basename, dirname } from 'node:path'
import { busSocket, callBus } from './dbus.ts'

/** So long an answer is waited for, in milliseconds: nobody sees the question. */
const busTimeoutMs = 1500
const systemBus = 'unix:path=/run/dbus/system_bus_socket'

/** Whether something in the session shows trays' pictures; without that an app in the tray is out of sight. */
export async function hasTrayHost(sessionBus: string | undefined): Promise<boolean> {
  const socket = busSocket(sessionBus)
  if (socket === undefined) return false
  const call = {
    destination: 'org.freedesktop.DBus',
    path: '/org/freedesktop/DBus',
    interface: 'org.freedesktop.DBus',
    member: 'NameHasOwner',
    arguments: ['org.kde.StatusNotifierWatcher'],
  }
  return (await callBus(socket, call, busTimeoutMs)) === true
}

/**
 * Whether the network costs, as NetworkManager says or guesses; undefined where it does not say.
 * @param address of the system's bus, where it is another than the usual
 */
export async function isMetered(address: string = systemBus): Promise<boolean | undefined> {
  // NMMetered: 1 yes, 2 no, 3 yes by guess, 4 no by guess, 0 unknown
  const said = await propertyOf('NetworkManager', 'Metered', address)
  return said === 1 || said === 3 ? true : said === 2 || said === 4 ? false : undefined
}

/**
 * Whether the machine runs on battery, as UPower says; false where it does not say.
 * @param address as of {@link isMetered}
 */
export const isOnBattery = async (address: string = systemBus): Promise<boolean> =>
  (await propertyOf('UPower', 'OnBattery', address)) === true

/** A property of a service of the system's that is named as its one object is. */
async function propertyOf(service: string, name: string, address: string): Promise<number | boolean | undefined> {
  const socket = busSocket(address)
  if (socket === undefined) return undefined
  const call = {
    destination: `org.freedesktop.${service}`,
    path: `/org/freedesktop/${service}`,
    interface: 'org.freedesktop.DBus.Properties',
    member: 'Get',
    arguments: [`org.freedesktop.${service}`, name],
  }
  return await callBus(socket, call, busTimeoutMs)
}

/**
 * The variables that the app was started with, without those of another program's AppImage: a terminal that is one hands
 * them on, and its file would be started at sign-in, or replaced by an update.
 * @param program the app's own file, which lies at the top of what its AppImage holds
 */
export function withoutForeignAppImage(variables: NodeJS.ProcessEnv, program: string): NodeJS.ProcessEnv {
  const { APPIMAGE: _, ...others } = variables
  return basename(variables['APPDIR'] ?? '') === basename(dirname(program)) ? variables : others
}

/**
 * Starts an AppImage as soon as this process has ended. Electron's `relaunch` cannot: its helper runs from what is mounted for
 * this process alone, and may gain no privileges, which mounting the AppImage anew takes.
 */
export function launchAfterExit(appImage: string, args: readonly string[]): void {
  // The pipe is open for as long as this process runs.
  const waits = ['-c', 'cat >/dev/null; exec "$@"', 'sh', appImage, ...args]
  spawn('/bin/sh', waits, { detached: true, stdio: ['pipe', 'ignore', 'ignore'] }).unref()
}
