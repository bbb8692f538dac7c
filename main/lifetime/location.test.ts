import { expect, it } from 'vitest'
import { dropForeignLaunchers, placeOf } from './location.ts'

const appImage = { APPIMAGE: '/home/a/VIVIM.AppImage', APPDIR: '/tmp/.mount_VIVIMx1' }
const portable = (name: string) => ({ PORTABLE_EXECUTABLE_FILE: 'D:\\a.exe', PORTABLE_EXECUTABLE_APP_FILENAME: name })

it.each([
  ['APPIMAGE', appImage, '/private/tmp/.mount_VIVIMx1/vivim-desktop', true],
  ['APPIMAGE', appImage, '/opt/VIVIM/vivim-desktop', false],
  ['APPIMAGE', { APPIMAGE: '/a' }, '/opt/VIVIM/vivim-desktop', false],
  ['PORTABLE_EXECUTABLE_FILE', portable('vivim-node'), 'C:\\Temp\\VIVIM.exe', true],
  ['PORTABLE_EXECUTABLE_FILE', portable('tabby'), 'C:\\Programs\\VIVIM.exe', false],
  ['SNAP', { SNAP: '/snap/vivim/1' }, '/snap/vivim/1/vivim-desktop', true],
  ['SNAP', { SNAP: '/snap/code/9' }, '/tmp/.mount_VIVIMx1/vivim-desktop', false],
  ['FLATPAK_ID', { FLATPAK_ID: 'com.example.Editor' }, '/opt/VIVIM/vivim-desktop', false],
])('keeps %s of %j for %s: %s', (name, given, program, isKept) => {
  const variables = { ...given }
  dropForeignLaunchers(variables, program)
  expect(name in variables).toBe(isKept)
})

it.each([
  ['/Applications', true, 'installed'],
  ['/Users/ada/Tools', true, 'installed'],
  ['/Volumes/Data/Applications', true, 'installed'],
  ['/Volumes/VIVIM 0.6.0', true, 'temporary'],
  ['/private/var/folders/t8/x/T/AppTranslocation/A610/d', true, 'temporary'],
  ['/Volumes/Code/vivim/node_modules/electron/dist', false, 'installed'],
])('takes a Mac app in %s (packaged: %s) as %s', (folder, packaged, place) => {
  const program = `${folder}/VIVIM.app/Contents/MacOS/VIVIM`
  const isInApplicationsFolder = () => folder.endsWith('/Applications')
  expect(placeOf({ platform: 'darwin', packaged, program, variables: {}, isInApplicationsFolder })).toBe(place)
})
