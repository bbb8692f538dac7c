/** Tool calls for `claudeSession`. */
export const edit = (file_path: string, old_string: string, new_string: string, more = {}) => ({
  name: 'Edit',
  input: { file_path, old_string, new_string },
  result: 'Done.',
  ...more,
})
export const run = (command: string, result = 'ok', error = false) => ({ name: 'Bash', input: { command }, result, error })
export const commit = (hash: string, subject: string) =>
  run(`git commit -am '${subject}'`, `[main ${hash}] ${subject}\n 1 file changed`)

export const cartError = "TypeError: Cannot read properties of undefined (reading 'price')"
/** A test fails, the agent explains and edits, and the test passes. */
export const cartFix = (folder: string) => [
  run('npm test', `Exit code 1\n${cartError}`, true),
  edit(`${folder}/src/cart.ts`, 'sum += item.price', 'sum += item?.price ?? missingPriceInCents', {
    preamble: 'A removed product leaves a hole in the list, so the sum must skip holes.',
  }),
  run('npm test'),
]
