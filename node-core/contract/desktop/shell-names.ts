/** The preload script's IPC allowlist. The schemas are in `shell.ts`, to keep the preload small. */

/** One IPC channel for requests and one for events. */
export const shellChannels = { call: 'shell.call', event: 'shell.event' } as const

const computerMethodNames = [
  'computer.get',
  'computer.set',
  'reports.list',
  'reports.show',
  'reports.clear',
  'node.standing',
  'node.start',
  'network.set',
  'data.show',
  'app.quit',
] as const

const keysMethodNames = [
  'keys.state',
  'keys.again',
  'keys.passphrase',
  'keys.choose',
  'keys.recover',
  'keys.about',
  'keys.change-passphrase',
  'keys.move',
  'phrase.show',
  'phrase.confirm',
  'phrase.keep-root',
  'restore.begin',
  'restore.cancel',
  'restore.seen',
  'locks.windows',
  'locks.everything',
  'locks.unlock',
  'locks.settings',
  'locks.change',
] as const

/** Methods that the renderer may call. */
export const shellMethodNames = [
  'preferences.load',
  'preferences.save',
  'drafts.load',
  'drafts.keep',
  'commands.state',
  'commands.do',
  'files.open',
  'files.choose',
  'files.waiting',
  'files.answer',
  'folders.choose',
  'backups.check',
  'capture.close',
  'capture.shortcut',
  'capture.choose',
  ...keysMethodNames,
  ...computerMethodNames,
  'updates.state',
  'updates.look',
  'updates.choose',
  'updates.restart',
  'page.pdf',
  'notifications.get',
  'notifications.set',
  'spelling.get',
  'spelling.set',
] as const
export type ShellMethodName = (typeof shellMethodNames)[number]

/** Only the preload calls this, with paths of files that the user provided. The renderer cannot supply paths. */
export const pathMethod = 'files.open' satisfies ShellMethodName
