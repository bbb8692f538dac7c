import { MenuButton, MenuProvider } from '@ariakit/react'
import { type ComponentProps, type RefObject, useEffect } from 'react'
import { type Action, PopupMenu } from './popup-menu.tsx'

interface Props {
  button: Pick<ComponentProps<'button'>, 'className' | 'title' | 'children'> & { ref: RefObject<HTMLButtonElement | null> }
  groups: readonly (readonly Action[])[]
  /** Of the first press. It tells a key from a pointer, which decides where the menu puts the focus. */
  detail: number
}

/** An `ActionMenu` from its first press on. It repeats that press on its own button. */
export default function PressedMenu({ button, groups, detail }: Props) {
  const { ref } = button
  useEffect(() => {
    ref.current?.focus({ preventScroll: true })
    ref.current?.dispatchEvent(new MouseEvent('click', { bubbles: true, cancelable: true, detail }))
  }, [detail, ref])
  return (
    <MenuProvider placement="bottom-end">
      <MenuButton {...button} />
      <PopupMenu groups={groups} />
    </MenuProvider>
  )
}
