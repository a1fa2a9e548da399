package classroom

import "syscall"

// setParentDeathSignal has the kernel end a child when the thread that started it is gone, which is when this program was killed.
func setParentDeathSignal(a *syscall.SysProcAttr) { a.Pdeathsig = syscall.SIGTERM }
