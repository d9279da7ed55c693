package weir.host;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import org.apache.commons.lang3.ClassUtils;

/** Chooses among overloaded methods as the Java compiler does (JLS 15.12.2), since Flink compiles its calls. */
final class Overloads {
  private enum Phase { STRICT, BOXING, VARIABLE_ARITY }

  private Overloads() {}

  /** Returns a handle of the type (Object[])Object, or null if no public method is applicable. */
  static MethodHandle find(Object target, String name, List<Class<?>> arguments) {
    for (Phase phase : Phase.values()) {
      Method best = null;
      for (Method method : target.getClass().getMethods()) {
        if (!method.getName().equals(name) || !accepts(method, arguments, phase)) continue;
        if (best == null || accepts(best, List.of(method.getParameterTypes()), Phase.STRICT)) best = method;
      }
      if (best != null) return spreading(target, best, arguments);
    }
    return null;
  }

  private static boolean accepts(Method method, List<Class<?>> arguments, Phase phase) {
    Class<?>[] parameters = method.getParameterTypes();
    boolean spreads = phase == Phase.VARIABLE_ARITY && method.isVarArgs();
    int fixed = parameters.length - (spreads ? 1 : 0);
    if (spreads ? arguments.size() < fixed : arguments.size() != fixed) return false;
    for (int i = 0; i < arguments.size(); i++) {
      Class<?> parameter = i < fixed ? parameters[i] : parameters[fixed].getComponentType();
      if (!ClassUtils.isAssignable(arguments.get(i), parameter, phase != Phase.STRICT)) return false;
    }
    return true;
  }

  private static MethodHandle spreading(Object target, Method method, List<Class<?>> arguments) {
    try {
      method.setAccessible(true); // it may be inherited from a class that is not public
      MethodHandle handle = MethodHandles.lookup().unreflect(method);
      if (!Modifier.isStatic(method.getModifiers())) handle = handle.bindTo(target).withVarargs(method.isVarArgs());
      return handle.asType(MethodType.methodType(Object.class, arguments)).asSpreader(Object[].class, arguments.size());
    } catch (IllegalAccessException error) {
      throw new Refusal(error.toString());
    }
  }
}
