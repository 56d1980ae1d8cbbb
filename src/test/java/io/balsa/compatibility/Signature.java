package io.balsa.compatibility;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One fact about a type on which a program may rely: its kind, a supertype, a member, or the
 * components of a record.
 *
 * @param text begins with {@code abstract}, {@code final} or {@code sealed} if that restricts it
 */
record Signature(String type, String text) implements Comparable<Signature> {
  private static final Comparator<Signature> ORDER =
      Comparator.comparing(Signature::type).thenComparing(Signature::text);

  /** All facts about a public or protected type. Members that it inherits from Balsa count too. */
  static List<Signature> of(Class<?> type) {
    List<String> texts = new ArrayList<>(List.of(kind(type)));
    if (type.isRecord()) {
      texts.add(components(type));
    }
    supertypes(type).forEach(each -> texts.add("is " + each.getTypeName()));
    Stream.of(type.getDeclaredConstructors())
        .filter(Signature::isVisible)
        .forEach(each -> texts.add(describe(each)));
    fields(type).forEach(each -> texts.add(describe(each)));
    methods(type).forEach(each -> texts.add(describe(each)));
    return texts.stream()
        .map(text -> new Signature(type.getName(), text.replaceAll("java\\.lang\\.(?=[A-Z])", "")))
        .toList();
  }

  /** The same without its restriction, which a later release may lift. */
  Signature lifted() {
    return new Signature(type, text.replaceFirst("^(abstract|final|sealed) ", ""));
  }

  /** Whether a program that implements the type must implement this. */
  boolean isAbstractMethod() {
    return text.startsWith("abstract ") && text.contains("(");
  }

  @Override
  public int compareTo(Signature other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return type + ": " + text;
  }

  private static String kind(Class<?> type) {
    if (type.isEnum()) {
      return "enum";
    }
    String restriction = type.isInterface() ? "" : restriction(type.getModifiers());
    return (type.isSealed() ? "sealed " : restriction)
        + (type.isAnnotation() ? "@interface" : type.isInterface() ? "interface" : "class")
        + variables(type.getTypeParameters());
  }

  /** A record pattern lists all components in their order, so together they are one fact. */
  private static String components(Class<?> type) {
    return Stream.of(type.getRecordComponents())
        .map(each -> each.getGenericType().getTypeName() + " " + each.getName())
        .collect(Collectors.joining(", ", "record(", ")"));
  }

  private static Stream<Type> supertypes(Class<?> type) {
    List<Class<?>> raw = new ArrayList<>(List.of(type.getInterfaces()));
    List<Type> generic = new ArrayList<>(List.of(type.getGenericInterfaces()));
    if (type.getSuperclass() != null && type.getSuperclass() != Object.class) {
      raw.add(type.getSuperclass());
      generic.add(type.getGenericSuperclass());
    }
    // Those of the JDK and of libraries have other supertypes in other versions.
    return Stream.concat(
        generic.stream().filter(each -> isVisible(raw.get(generic.indexOf(each)).getModifiers())),
        raw.stream().filter(Signature::isOurs).flatMap(Signature::supertypes));
  }

  private static Stream<Field> fields(Class<?> type) {
    return lineage(type)
        .flatMap(each -> Stream.of(each.getDeclaredFields()))
        .filter(Signature::isVisible);
  }

  private static Stream<Method> methods(Class<?> type) {
    Stream<Method> open =
        Stream.of(type.getMethods())
            .filter(
                each ->
                    isOurs(each.getDeclaringClass()) || Modifier.isAbstract(each.getModifiers()))
            .map(each -> each.isBridge() ? bridged(each) : each)
            .filter(Objects::nonNull);
    Stream<Method> inherited =
        lineage(type)
            .flatMap(each -> Stream.of(each.getDeclaredMethods()))
            .filter(each -> Modifier.isProtected(each.getModifiers()) && !each.isBridge());
    return Stream.concat(open, inherited);
  }

  /** A public method of a hidden superclass is visible through a bridge. Null for other bridges. */
  private static Method bridged(Method bridge) {
    return lineage(bridge.getDeclaringClass())
        .filter(each -> !isVisible(each.getModifiers()))
        .flatMap(each -> Stream.of(each.getDeclaredMethods()))
        .filter(each -> each.getName().equals(bridge.getName()) && !each.isBridge())
        .filter(
            each -> List.of(each.getParameterTypes()).equals(List.of(bridge.getParameterTypes())))
        .findFirst()
        .orElse(null);
  }

  private static Stream<Class<?>> lineage(Class<?> type) {
    return Stream.iterate(type, each -> each != null && isOurs(each), Class::getSuperclass);
  }

  private static String describe(Field field) {
    return restriction(field.getModifiers())
        + modifiers(field)
        + field.getGenericType().getTypeName()
        + " "
        + field.getName();
  }

  private static String describe(Constructor<?> constructor) {
    return modifiers(constructor) + "new" + parameters(constructor);
  }

  private static String describe(Method method) {
    return (method.getDefaultValue() == null ? restriction(method.getModifiers()) : "")
        + modifiers(method)
        + (variables(method.getTypeParameters()) + " ").stripLeading()
        + method.getGenericReturnType().getTypeName()
        + " "
        + method.getName()
        + parameters(method);
  }

  private static String parameters(Executable executable) {
    String types = names(executable.getGenericParameterTypes(), ", ");
    String thrown = names(executable.getGenericExceptionTypes(), ", ");
    return "("
        + (executable.isVarArgs() ? types.replaceFirst("\\[]$", "...") : types)
        + (thrown.isEmpty() ? ")" : ") throws " + thrown);
  }

  private static String variables(TypeVariable<?>[] variables) {
    return variables.length == 0
        ? ""
        : Stream.of(variables)
            .map(each -> each.getName() + " extends " + names(each.getBounds(), " & "))
            .map(each -> each.replace(" extends java.lang.Object", ""))
            .collect(Collectors.joining(", ", "<", ">"));
  }

  private static String names(Type[] types, String separator) {
    return Stream.of(types).map(Type::getTypeName).collect(Collectors.joining(separator));
  }

  private static String restriction(int modifiers) {
    return Modifier.isAbstract(modifiers)
        ? "abstract "
        : Modifier.isFinal(modifiers) ? "final " : "";
  }

  private static String modifiers(Member member) {
    return (Modifier.isProtected(member.getModifiers()) ? "protected " : "")
        + (Modifier.isStatic(member.getModifiers()) ? "static " : "");
  }

  private static boolean isOurs(Class<?> type) {
    return type.getName().startsWith("io.balsa.");
  }

  private static boolean isVisible(Member member) {
    return isVisible(member.getModifiers()) && !member.isSynthetic();
  }

  static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }
}
