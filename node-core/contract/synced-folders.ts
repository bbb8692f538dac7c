/** The folders that cloud services sync, by their usual names. They suit backups, and corrupt a database that is in use. */

const SERVICE =
  /^(?:Dropbox|OneDrive|Google ?Drive|My Drive|iCloud ?Drive|Nextcloud|ownCloud|pCloudDrive|Proton ?Drive|MEGA|MEGAsync|Seafile|SynologyDrive)(?=$|-| - | \()/
const ICLOUD_FOLDER = 'com~apple~CloudDocs'

/** The service that syncs `path`, if the name of one of its folders tells. */
export const syncServiceOf = (path: string): string | undefined =>
  path
    .split(/[\\/]/)
    .map((name) => (name === ICLOUD_FOLDER ? 'iCloud Drive' : SERVICE.exec(name)?.[0]))
    .find(Boolean)
