import type { ReactNode } from 'react'
import css from './kit.module.css'

interface Props {
  /** The button's words, such as “Choose a picture”. */
  label: string
  accept?: string
  multiple?: boolean
  disabled?: boolean | undefined
  /** Gets at least one file. */
  choose(files: [File, ...File[]]): void
  /** Shown beside the button, such as the chosen file's name. */
  children?: ReactNode
}

/** A button that opens the system's file dialog. */
export const FilePicker = ({ label, choose, children, ...input }: Props) => (
  <div className={css.buttons}>
    <label className={css.picker}>
      {label}
      <input
        {...input}
        type="file"
        onChange={({ target }) => {
          const [first, ...others] = target.files ?? []
          if (first) choose([first, ...others])
          // Otherwise choosing the same file again would not be a change.
          target.value = ''
        }}
      />
    </label>
    {children}
  </div>
)
