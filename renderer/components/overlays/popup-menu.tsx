import { Menu, type MenuProps, useMenuContext } from '@ariakit/react'
import css from './menu.module.css'

/** A menu portalled into `main`, so it stays inside a landmark. Tab and Escape close it and restore focus. */
export function PopupMenu(props: MenuProps) {
  const menu = useMenuContext()
  return (
    <Menu
      className={css['menu']}
      gutter={4}
      portal
      portalElement={main}
      preserveTabOrder={false}
      unmountOnHide
      onKeyDown={(event) => {
        if (event.key !== 'Tab') return
        event.preventDefault()
        menu?.hide()
      }}
      {...props}
    />
  )
}

const main = (): HTMLElement | null => document.getElementById('main')
