/** The event on `process` by which a command asks the desktop app that runs it to start at login. It carries the app's arguments. */
export const START_AT_LOGIN = 'vivim-start-at-login'

/**
 * Where the app runs from. `temporary` is a Mac app on its disk image, or a download that was not moved. The launcher of the
 * `portable` Windows app passes on no standard input or output.
 */
export type AppPlace = 'installed' | 'temporary' | 'portable'
/** The variable in which the app tells that to its node and its commands. */
export const APP_PLACE = 'VIVIM_APP_PLACE'
